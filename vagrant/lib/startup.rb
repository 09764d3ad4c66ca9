require_relative 'provision'
require_relative 'refused'
require_relative 'user_data'

module Muster
  # The machines that one command starts: it gives them the token, and waits for their members.
  #
  # Vagrant starts machines in parallel or one after the other. A member cannot start before enough others run, so the
  # machine that completes them waits for the earlier ones too.
  class Startup
    TIMEOUT = 600

    def initialize(settings, bootstrap, token)
      @settings = settings
      @bootstrap = bootstrap
      @token = token
      @lock = Mutex.new
      @starting = []
      @created = []
      @unchecked = []
    end

    # Before a machine is started or provisioned.
    def prepare(guest)
      @lock.synchronize do
        @forming = @token.forming? if @forming.nil?
        learn_token(guest.all.reject { |other| @starting.include?(other.name) })
        unless guest.exists? || @forming || @token.value
          raise Refused, "#{guest.name} needs the cluster's discovery token, which only the other machines have; start " \
                         "one of them first, or run 'vagrant destroy' for a new cluster"
        end
        @starting << guest.name
        @created << guest.name unless guest.exists?
        guest.provision_with('MUSTER_TOKEN' => @token.value.to_s, 'MUSTER_FORMING' => @forming ? 'yes' : '')
      end
    end

    # After that. Raises unless the members that can work by now do so.
    def finish(guest)
      due = @lock.synchronize do
        @starting.delete(guest.name)
        @unchecked << guest
        remember(guest)
        @starting.empty? ? take_due(guest) : []
      end
      failed = due.map { |each| Thread.new { each.name unless await(each) } }.map(&:value).compact
      return if failed.empty?

      raise Refused, "#{failed.join(', ')}: the member does not work; see the report above, correct the cause, " \
                     "and run 'vagrant up' again. A cluster that has lost most of its machines needs 'vagrant destroy'"
    end

    # Saves what must outlast this machine.
    def remember(guest)
      all = guest.all
      learn_token(all.reject { |other| @starting.include?(other.name) })
      @token.formed if @token.value && all.size >= @bootstrap.size
    end

    private

    # Last machine first, because release 0.3.0 gave a recreated first machine a token of its own.
    def learn_token(guests)
      return if @token.value

      found = guests.sort_by(&:name).reverse.lazy.map(&:token).find(&:itself)
      @token.keep(found) if found
    end

    def take_due(guest)
      @unchecked.select!(&:provisioned?)
      started = @unchecked.map(&:name)
      running = started + guest.all.select { |each| !started.include?(each.name) && each.running? && each.provisioned? }.map(&:name)
      initial = running & initial_names
      # The created machines have no data, so they are no part of a quorum yet.
      quorum = !@forming && (initial - @created).size > @bootstrap.size / 2
      return @unchecked.slice!(0..-1) if quorum || running.size >= @bootstrap.size

      guest.say("The member waits for more machines: #{running.size} of #{@bootstrap.size} run.") if @unchecked.any?
      []
    end

    def await(guest)
      guest.say('Waiting for the member...')
      url = "http://#{@settings.address(1, guest.provider)}:#{Provision::PORT}/#{@token.value}"
      guest.run(File.read(File.expand_path('../await.sh', __dir__)), TIMEOUT, url, others(guest).join(','))
    end

    # Further machines get none, because joining by URL would add a voter.
    def others(guest)
      return [] if @forming || !initial_names.include?(guest.name)

      user_data = UserData.new(@bootstrap.user_data)
      (1..@bootstrap.size).reject { |number| @settings.name(number) == guest.name }
                          .map { |number| user_data.client_url(@settings.address(number, guest.provider)) }.compact
    end

    def initial_names
      (1..@bootstrap.size).map { |number| @settings.name(number) }
    end
  end
end
