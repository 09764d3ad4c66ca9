require 'digest'
require 'fileutils'
require 'json'
require 'pathname'
require 'shellwords'
require_relative 'cluster_secret'
require_relative 'refused'
require_relative 'user_data'

module Muster
  # What stays fixed for a cluster's life: its user-data file, its initial size and its cluster secret.
  class Bootstrap
    PLAIN = 'user-data'.freeze
    SECURE = 'user-data.secure'.freeze
    # The SHA-256 of `user-data` as shipped. Any other content is the user's own.
    SHIPPED = 'db95b6c6f160eacd81f8306174dc12732f89d689f769faa48081374ab4f5b3de'.freeze

    # The size of the discovery token. Machines that are added later become proxies.
    attr_reader :size

    # @param state the directory that is removed with the last machine
    # @param exists whether the cluster has machines
    def initialize(settings, state, exists:)
      @settings = settings
      @state = state
      @exists = exists
      # Clusters of earlier releases have no record.
      saved = exists && File.exist?(record) ? JSON.parse(File.read(record)) : {}
      @name = saved.fetch('file') { exists || own_user_data? ? PLAIN : SECURE }
      @size = saved.fetch('size', settings.machines)
    end

    def file
      File.join(@settings.directory, @name)
    end

    # The file's text, with the secret in place of its placeholder.
    def user_data
      return template.text unless template.wants_secret?

      create_secret unless @exists || File.exist?(secret_file)
      # A missing secret is left to `check`, because `vagrant destroy` must still work.
      File.exist?(secret_file) ? template.with_secret(File.read(secret_file)[/^\s*([^#\s]\S*)/, 1].to_s) : template.text
    end

    def check
      if @name == SECURE && own_user_data?
        raise Refused, "#{PLAIN} has changed, but this cluster boots from #{file}; move the changes there, " \
                       "or run 'vagrant destroy' to start a cluster from #{PLAIN}"
      end
      return unless template.wants_secret?

      if @exists && !File.exist?(secret_file)
        raise Refused, "#{file} has #{UserData::SECRET}, but #{secret_file} is missing; save this cluster's secret " \
                       "there, or run 'vagrant destroy' to start a new cluster"
      end
      check_shares
    end

    # Call before the first machine is created.
    def save
      return if @exists

      FileUtils.mkdir_p(@state)
      File.write(record, JSON.generate(file: @name, size: size))
    end

    # How to connect from the host, or nil if the secret is not Vagrant's.
    def hint(address)
      return unless template.wants_secret?

      urls = template.loopback_ports.map { |port| "http://127.0.0.1:#{port}" }
      curl = urls.empty? ? '' : ", and curl reaches the keys at #{urls.join(' and ')}"
      "The cluster boots from #{@name} and requires TLS. On a machine, etcdctl needs no options#{curl}. From this host:\n" \
        "etcdctl --cluster-secret-file=#{secret_file.shellescape} --endpoints=https://#{address}:2379 member list"
    end

    private

    def template
      source = UserData.new(File.read(file))
      # A forwarded port arrives at the machine's other interface.
      forwarded = @name == SECURE && @settings.forwarded_ports.keys.map(&:to_s).include?('2379')
      forwarded ? UserData.new(source.listening_everywhere) : source
    end

    # Git may convert the line endings.
    def own_user_data?
      Digest::SHA256.hexdigest(File.binread(File.join(@settings.directory, PLAIN)).delete("\r")) != SHIPPED
    end

    # NFS shares map every user of a guest to the file's owner.
    def check_shares
      shares = @settings.shared_folders.keys + (@settings.share_home ? [ENV['HOME']] : [])
      FileUtils.mkdir_p(@state)
      parents = Pathname.new(@state).realpath.ascend.to_a
      share = shares.map { |path| File.expand_path(path.to_s, @settings.directory) }
                    .find { |path| parents.any? { |parent| File.identical?(parent, path) } }
      return unless share

      $stderr.puts "Warning: the shared folder #{share} exposes #{secret_file} to every user of the machines; " \
                   "change 'shared_folders' or 'share_home'"
    end

    def create_secret
      FileUtils.mkdir_p(@state)
      File.write(secret_file, "#{ClusterSecret.generate}\n", perm: 0o600)
    end

    def secret_file
      File.join(@state, 'cluster-secret')
    end

    def record
      File.join(@state, 'bootstrap.json')
    end
  end
end
