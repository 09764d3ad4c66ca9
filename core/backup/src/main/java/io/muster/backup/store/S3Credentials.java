package io.muster.backup.store;

import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProviderChain;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.SystemPropertyCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.profiles.ProfileFileLocation;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/// The usual sources of AWS credentials. They are read again after a refusal, so a corrected file needs no restart.
final class S3Credentials implements AwsCredentialsProvider, AutoCloseable {
    private final boolean ofAws;
    private final AtomicReference<AwsCredentialsProviderChain> chain = new AtomicReference<>();
    private final AtomicReference<@Nullable SdkException> stsFailure = new AtomicReference<>();

    /// @param ofAws false for another provider's server, which must not get the credentials of an EC2 instance
    S3Credentials(boolean ofAws) {
        this.ofAws = ofAws;
        S3Connections.useForCredentials();
        chain.set(sources());
    }

    @Override
    public AwsCredentials resolveCredentials() {
        try {
            return Objects.requireNonNull(chain.get()).resolveCredentials();
        } catch (SdkException e) {
            SdkException refusal = stsFailure.getAndSet(null);
            reload();
            // The library's message may quote the output of a credential process.
            throw SdkClientException.create(
                    refusal != null
                            ? "STS gave no credentials for the role: " + S3Store.describe(refusal)
                            : "no S3 credentials were found or accepted (tried AWS_ACCESS_KEY_ID with AWS_SECRET_ACCESS_KEY, AWS_WEB_IDENTITY_TOKEN_FILE, the profile in "
                                    + ProfileFileLocation.credentialsFilePath() + ", and the role of the "
                                    + (ofAws ? "container or instance)" : "container)"));
        }
    }

    void reload() {
        chain.getAndSet(sources()).close();
    }

    @Override
    public void close() {
        Objects.requireNonNull(chain.get()).close();
    }

    private AwsCredentialsProviderChain sources() {
        var sources = AwsCredentialsProviderChain.builder()
                .credentialsProviders(
                        SystemPropertyCredentialsProvider.create(),
                        EnvironmentVariableCredentialsProvider.create(),
                        new RoleSource(WebIdentityTokenFileCredentialsProvider.create()),
                        new RoleSource(ProfileCredentialsProvider.create()),
                        ContainerCredentialsProvider.create());
        return (ofAws ? sources.addCredentialsProvider(InstanceProfileCredentialsProvider.create()) : sources).build();
    }

    /// A source that may ask STS. The chain would discard the reason of a refusal.
    private final class RoleSource implements AwsCredentialsProvider, AutoCloseable {
        private final AwsCredentialsProvider source;

        RoleSource(AwsCredentialsProvider source) {
            this.source = source;
        }

        @Override
        public AwsCredentials resolveCredentials() {
            try {
                return source.resolveCredentials();
            } catch (SdkException e) {
                if (e instanceof AwsServiceException || e.getCause() instanceof IOException) {
                    stsFailure.set(e);
                }
                throw e;
            }
        }

        @Override
        public void close() {
            if (source instanceof SdkAutoCloseable open) {
                open.close();
            }
        }
    }
}
