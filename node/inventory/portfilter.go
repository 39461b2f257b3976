// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// maxFilter bounds a filter's length in bytes, and with it the depth of its parentheses.
const maxFilter = 4096

// portFilter is a filter of Ironic's trait-based networking. It reports whether a VIF may use a port or port group.
type portFilter func(plug, AttachVIF) bool

var filterToken = regexp.MustCompile(`'[^']*'|[\w.]+|&&|\|\||[=!<>]=|=~|\S`)

// filterVariables give one value each, except network.tags.
var filterVariables = map[string]func(plug, AttachVIF) []string{
	"port.address":          func(p plug, _ AttachVIF) []string { return []string{p.address} },
	"port.category":         func(p plug, _ AttachVIF) []string { return []string{p.category} },
	"port.physical_network": func(p plug, _ AttachVIF) []string { return []string{p.network} },
	"port.vendor":           func(p plug, _ AttachVIF) []string { return []string{p.vendor} },
	"network.name":          func(_ plug, m AttachVIF) []string { return []string{m.NetworkName} },
	"network.tags":          func(_ plug, m AttachVIF) []string { return m.NetworkTags },
}

var filterComparators = map[string]func(value, literal string) bool{
	"==": func(a, b string) bool { return a == b },
	"<":  func(a, b string) bool { return a < b },
	"<=": func(a, b string) bool { return a <= b },
	">":  func(a, b string) bool { return a > b },
	">=": func(a, b string) bool { return a >= b },
	"=~": strings.HasPrefix,
}

func parsePortFilter(text string) (portFilter, error) {
	if len(text) > maxFilter {
		return nil, fmt.Errorf("filter: wanted at most %d bytes, found %d", maxFilter, len(text))
	}
	p := filterParser{tokens: append(filterToken.FindAllString(text, -1), endOfFilter)}
	f := p.or()
	p.expect(p.tokens[0] == endOfFilter, "&&, || or the end")
	return f, p.err
}

const endOfFilter = "the end"

// filterParser is a recursive descent parser. It consumes nothing after its first error.
type filterParser struct {
	tokens []string // ends with endOfFilter
	err    error
}

func (p *filterParser) accept(token string) bool {
	if p.err != nil || p.tokens[0] != token || token == endOfFilter {
		return false
	}
	p.tokens = p.tokens[1:]
	return true
}

// expect consumes and returns the next token, which is an error unless ok.
func (p *filterParser) expect(ok bool, wanted string) string {
	token := p.tokens[0]
	if !ok && p.err == nil {
		p.err = fmt.Errorf("filter: wanted %s, found %s", wanted, token)
	}
	p.accept(token)
	return token
}

func (p *filterParser) or() portFilter {
	left := p.and()
	if !p.accept("||") {
		return left
	}
	right := p.or()
	return func(x plug, m AttachVIF) bool { return left(x, m) || right(x, m) }
}

func (p *filterParser) and() portFilter {
	left := p.term()
	if !p.accept("&&") {
		return left
	}
	right := p.and()
	return func(x plug, m AttachVIF) bool { return left(x, m) && right(x, m) }
}

func (p *filterParser) term() portFilter {
	switch {
	case p.accept("("):
		inner := p.or()
		p.expect(p.tokens[0] == ")", "a closing parenthesis")
		return inner
	case p.accept("port.is_port"):
		return func(x plug, _ AttachVIF) bool { return !x.group }
	case p.accept("port.is_portgroup"):
		return func(x plug, _ AttachVIF) bool { return x.group }
	}
	values := filterVariables[p.tokens[0]]
	p.expect(values != nil, "port.address, port.category, port.physical_network, port.vendor, port.is_port, port.is_portgroup, network.name or network.tags")
	compare, negated := filterComparators["=="], p.accept("!=")
	if !negated {
		compare = filterComparators[p.tokens[0]]
		p.expect(compare != nil, "==, !=, <, <=, >, >= or =~")
	}
	literal := strings.Trim(p.expect(len(p.tokens[0]) > 1 && p.tokens[0][0] == '\'', "a text in single quotes"), "'")
	return func(x plug, m AttachVIF) bool {
		return slices.ContainsFunc(values(x, m), func(v string) bool { return compare(v, literal) }) != negated
	}
}
