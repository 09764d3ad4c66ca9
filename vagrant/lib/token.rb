require 'fileutils'

module Muster
  # The host's record of the discovery token, which outlasts the machine that runs the discovery service.
  class Token
    # @param state the directory that is removed with the last machine
    def initialize(state)
      @state = state
    end

    # Nil until a machine has reported it.
    def value
      File.exist?(file) ? File.read(file)[/\S+/] : nil
    end

    def keep(token)
      FileUtils.mkdir_p(@state)
      File.write(file, "#{token}\n", perm: 0o600)
    end

    # Whether the token may be created, because no cluster can have formed. Those of earlier releases have no mark.
    def forming?
      File.exist?(mark)
    end

    def formed
      FileUtils.rm_f(mark)
    end

    # Call before the first machine of a cluster is created.
    def reset
      FileUtils.mkdir_p(@state)
      FileUtils.rm_f(file)
      FileUtils.touch(mark)
    end

    private

    def file
      File.join(@state, 'token')
    end

    def mark
      File.join(@state, 'forming')
    end
  end
end
