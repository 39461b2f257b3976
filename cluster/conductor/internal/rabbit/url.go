// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rabbit

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/url"
	"regexp"
	"strconv"
	"strings"
)

const urlForm = "rabbit://USER:PASSWORD@HOST:PORT/VHOST"

// errLogin is for a URL in which a part of a password could be taken for a host, and then be shown.
var errLogin = errors.New(`a login is missing or cut in two: wanted USER:PASSWORD@ before each host, ` +
	`and %2C, %2F, %3F and %40 for the characters ",/?@" in names and passwords`)

// transport is a parsed transport_url.
type transport struct {
	hosts []host
	vhost string
	query url.Values
}

// host is one member of a RabbitMQ cluster. Each has its own login.
type host struct {
	name, port     string
	user, password string
}

func (h host) address() string { return net.JoinHostPort(h.name, h.port) }

// namesBroker reports whether a URL is meant for RabbitMQ. The scheme alone is only oslo.messaging's default.
func namesBroker(text string) bool {
	scheme, rest, _ := strings.Cut(strings.ToLower(text), "://")
	return (scheme == "rabbit" || scheme == "kombu") && strings.Trim(rest, "/") != ""
}

// parseURL reads a URL with several hosts, which package url cannot. Its errors quote nothing.
func parseURL(text string) (transport, error) {
	_, rest, _ := strings.Cut(text, "://")
	rest, query, _ := strings.Cut(rest, "?")
	hosts, path, _ := strings.Cut(rest, "/")
	if strings.Contains(path+query, "@") {
		return transport{}, errLogin
	}

	arguments, err := url.ParseQuery(query)
	if err != nil {
		return transport{}, errors.New("its query is invalid: wanted NAME=VALUE, joined by &")
	}

	t := transport{vhost: cmp.Or(unescape(path), "/"), query: arguments}
	lacksLogin := false
	for part := range strings.FieldsFuncSeq(hosts, func(r rune) bool { return r == ',' }) {
		hasLogin := strings.Contains(part, "@")
		if hasLogin && lacksLogin {
			return transport{}, errLogin
		}
		lacksLogin = !hasLogin

		h, err := parseHost(strings.TrimSpace(part))
		if err != nil {
			return transport{}, fmt.Errorf("host %d: %w", len(t.hosts)+1, err)
		}
		t.hosts = append(t.hosts, h)
	}

	if len(t.hosts) == 0 {
		return transport{}, errors.New("it has no host: wanted " + urlForm)
	}
	return t, nil
}

// parseHost reads [USER:PASSWORD@]HOST[:PORT].
func parseHost(text string) (host, error) {
	h := host{user: "guest", password: "guest"}
	at := strings.LastIndex(text, "@")
	if at >= 0 {
		user, password, complete := strings.Cut(text[:at], ":")
		if !complete {
			return host{}, errLogin
		}
		h.user = unescape(user)
		h.password = unescape(password)
	}

	invalid := errors.New("its name or port is invalid: wanted " + urlForm + ", with %2C for a comma in a password")
	u, err := url.Parse("//" + text[at+1:])
	if err != nil || u.Hostname() == "" {
		return host{}, invalid
	}
	h.name = u.Hostname()
	h.port = cmp.Or(u.Port(), "5672") // also with TLS, as in oslo.messaging

	_, err = strconv.ParseUint(h.port, 10, 16)
	hasStrayColon := strings.Contains(h.name, ":") && !strings.HasPrefix(u.Host, "[")
	if err != nil || hasStrayColon {
		return host{}, invalid
	}
	return h, nil
}

var escaped = regexp.MustCompile(`%[[:xdigit:]]{2}`)

// unescape decodes percent-encoding. As in Python, a percent sign that encodes nothing stands for itself.
func unescape(text string) string {
	return escaped.ReplaceAllStringFunc(text, func(code string) string {
		plain, _ := url.PathUnescape(code) // the pattern admits only valid codes
		return plain
	})
}
