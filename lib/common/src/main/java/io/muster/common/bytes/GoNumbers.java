package io.muster.common.bytes;

import java.math.BigDecimal;

/// Numbers as Go prints them.
public final class GoNumbers {
    private static final int FIRST_POWER_WITH_EXPONENT = 6;

    private GoNumbers() {}

    /// The shortest form of a number, like `%g` in Go: 3.0 is `3`, 1e6 is `1e+06`.
    public static String print(double value) {
        if (Double.isNaN(value)) {
            return "NaN";
        }
        if (Double.isInfinite(value)) {
            return value > 0 ? "+Inf" : "-Inf";
        }
        if (value == 0) {
            return "0";
        }
        BigDecimal shortest = new BigDecimal(Double.toString(value)).stripTrailingZeros();
        String digits = shortest.unscaledValue().abs().toString();
        int exponent = digits.length() - 1 - shortest.scale();
        if (exponent >= -4 && exponent < FIRST_POWER_WITH_EXPONENT) {
            return shortest.toPlainString();
        }
        String mantissa = digits.length() == 1 ? digits : digits.charAt(0) + "." + digits.substring(1);
        return (value < 0 ? "-" : "")
                + mantissa
                + (exponent < 0 ? "e-" : "e+")
                + (Math.abs(exponent) < 10 ? "0" : "")
                + Math.abs(exponent);
    }
}
