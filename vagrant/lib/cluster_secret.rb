require 'digest'
require 'securerandom'

module Muster
  # The format of `etcdctl secret new`: 32 random bytes and the first 4 bytes of their SHA-256, in base32.
  module ClusterSecret
    ALPHABET = [*'A'..'Z', *'2'..'7'].freeze

    module_function

    def generate
      key = SecureRandom.random_bytes(32)
      bits = (key + Digest::SHA256.digest(key)[0, 4]).unpack1('B*')
      "MUSTER1-#{bits.scan(/.{1,5}/).map { |digit| ALPHABET[digit.ljust(5, '0').to_i(2)] }.join}"
    end
  end
end
