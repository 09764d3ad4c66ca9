require 'psych'

module Muster
  # A user's file, which is never written to. In a copy of a cloud-config document the discovery URL is put where it
  # belongs; every other byte stays: comments, quotes, octal modes.
  class UserData
    TOKEN = '<token>'.freeze
    SECRET = '<secret>'.freeze
    HEADER = /\A#cloud-config\s*$/.freeze
    PUBLIC = %r{\Ahttps?://discovery\.etcd\.io(/|\z)}.freeze
    # who says one of these has another way to find the others, in the member's section or in its unit
    OTHER_WAYS = %w[discovery initial-cluster discovery-srv peers peers-file].freeze
    IN_UNITS = /^(?!\s*[#;]).*(ETCD_(DISCOVERY|INITIAL_CLUSTER|DISCOVERY_SRV|PEERS|PEERS_FILE)=["']?[^\s"']|
                 \s--?(discovery|initial-cluster|discovery-srv|peers|peers-file)[=\s])/x.freeze
    URL_IN_UNITS = %r{^(?!\s*[#;])(.*ETCD_DISCOVERY=["']?)(https?://discovery\.etcd\.io/[^\s"']*|[^\s"']*#{TOKEN})}.freeze

    attr_reader :text

    def initialize(text)
      @text = text
    end

    # The copy for a cluster whose members find each other at a URL.
    def with_discovery(url)
      return text unless text.match?(HEADER)

      apply(members.map { |member| edit(member, url) }).gsub(URL_IN_UNITS) { "#{Regexp.last_match(1)}#{url}" }
    rescue Psych::SyntaxError
      text # told by the validation, with its place
    end

    def wants_secret?
      secured.any? { |member| said(member, 'cluster-secret') == SECRET }
    end

    # The copy with a secret in place of the placeholder.
    def with_secret(secret)
      apply(secured.map { |member| replace(value(member, 'cluster-secret'), secret) if said(member, 'cluster-secret') == SECRET })
    end

    # The copy in which members with a secret expect this size from the token at a URL.
    def with_size(size, url)
      return text unless text.include?(url)

      apply(secured.map do |member|
        given = value(member, 'cluster-size')
        given ? replace(given, size.to_s) : insert(member, 'cluster-size', size)
      end)
    end

    # The copy with the token put in, as each machine makes it.
    def self.fill(text, token)
      text.lines.map { |line| line.lstrip.start_with?('#') ? line : line.gsub(TOKEN, token) }.join
    end

    private

    # The sections that configure a member.
    def members
      coreos = value(document, 'coreos')
      %w[etcd2 etcd].map { |name| value(coreos, name) }.select { |node| node.is_a?(Psych::Nodes::Mapping) }
    end

    # The sections of members with a cluster secret.
    def secured
      return [] unless text.b.match?(HEADER)

      members.reject { |member| said(member, 'cluster-secret').empty? && said(member, 'cluster-secret-file').empty? }
    rescue Psych::SyntaxError
      [] # reported by the validation
    end

    # From the end, so that earlier offsets stay valid.
    def apply(edits)
      edits.compact.sort_by(&:first).reverse.each_with_object(text.dup) do |(from, to, replacement), copy|
        copy[from...to] = replacement
      end
    end

    def edit(member, url)
      _, said = pairs(member).find { |key, _| key == 'discovery' }
      if said && !empty?(said)
        return nil unless said.value.to_s.include?(TOKEN) || said.value.to_s.match?(PUBLIC)

        return replace(said, url)
      end
      return nil if pairs(member).any? { |key, node| OTHER_WAYS.include?(key) && !empty?(node) } || named_in_units?
      return replace(said, url) if said

      insert(member, 'discovery', url)
    end

    def replace(node, scalar)
      from = offset(node.start_line, node.start_column)
      [from, offset(node.end_line, node.end_column), text[from - 1] == ':' ? " #{scalar}" : scalar]
    end

    def insert(member, key, scalar)
      first = member.children.first or return nil
      at = offset(first.start_line, first.start_column)
      flow = member.style == Psych::Nodes::Mapping::FLOW
      [at, at, flow ? "#{key}: '#{scalar}', " : "#{key}: #{scalar}\n#{' ' * first.start_column}"]
    end

    def empty?(node)
      node.is_a?(Psych::Nodes::Scalar) && (node.value.strip.empty? || (!node.quoted && node.value.match?(/\A(~|null)\z/i)))
    end

    # Whether a member's unit, a drop-in of it or a file of variables names the cluster.
    def named_in_units?
      units = entries(value(document, 'coreos'), 'units').select { |unit| said(unit, 'name').match?(/\Aetcd(2|-member)?\.service\z/) }
      texts = (units + units.flat_map { |unit| entries(unit, 'drop-ins') }).map { |entry| said(entry, 'content') }
      files = entries(document, 'write-files').select { |file| said(file, 'path').include?('etcd') }
      (texts + files.map { |file| said(file, 'content') }).any? { |content| content.match?(IN_UNITS) }
    end

    def document
      parsed = Psych.parse(text)
      parsed && parsed.root
    end

    def entries(node, name)
      list = value(node, name)
      list.is_a?(Psych::Nodes::Sequence) ? list.children : []
    end

    def said(node, name)
      found = value(node, name)
      found.is_a?(Psych::Nodes::Scalar) ? found.value : ''
    end

    def value(node, name)
      found = node.is_a?(Psych::Nodes::Mapping) && pairs(node).find { |key, _| key == name }
      found ? found.last : nil
    end

    # Keys with underscores mean the same as with hyphens.
    def pairs(mapping)
      mapping.children.each_slice(2).map { |key, node| [key.respond_to?(:value) ? key.value.tr('_', '-') : nil, node] }
    end

    def offset(line, column)
      text.lines.first(line).sum(&:length) + column
    end
  end
end
