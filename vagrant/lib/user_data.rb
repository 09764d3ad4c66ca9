require 'psych'

module Muster
  # A user's file, which is never written to. In a copy of a cloud-config document the discovery URL is put where it
  # belongs; every other byte stays: comments, quotes, octal modes.
  class UserData
    TOKEN = '<token>'.freeze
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

      edits = members.map { |member| edit(member, url) }.compact
      # from behind, so that the places before stay right
      edits.sort_by(&:first).reverse.reduce(text.dup) do |copy, (from, to, replacement)|
        copy[from...to] = replacement
        copy
      end.gsub(URL_IN_UNITS) { "#{Regexp.last_match(1)}#{url}" }
    rescue Psych::SyntaxError
      text # told by the validation, with its place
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

    def edit(member, url)
      _, said = pairs(member).find { |key, _| key == 'discovery' }
      if said && !empty?(said)
        return nil unless said.value.to_s.include?(TOKEN) || said.value.to_s.match?(PUBLIC)

        return replace(said, url)
      end
      return nil if pairs(member).any? { |key, node| OTHER_WAYS.include?(key) && !empty?(node) } || named_in_units?
      return replace(said, url) if said

      insert(member, url)
    end

    def replace(node, url)
      from = offset(node.start_line, node.start_column)
      [from, offset(node.end_line, node.end_column), text[from - 1] == ':' ? " #{url}" : url]
    end

    def insert(member, url)
      first = member.children.first or return nil
      at = offset(first.start_line, first.start_column)
      flow = member.style == Psych::Nodes::Mapping::FLOW
      [at, at, flow ? "discovery: '#{url}', " : "discovery: #{url}\n#{' ' * first.start_column}"]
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
