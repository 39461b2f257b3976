// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"
)

// Config holds the limits of all requests to agents.
type Config struct {
	Timeout time.Duration // of a request
	Connect time.Duration // until a TCP connection is established; the TLS handshake needs the agent, and has Timeout
	Idle    time.Duration // how long an idle connection is kept
	Largest int64         // bytes of a response, without the config drives that it repeats
	TLS     TLS

	// Dial, if set, replaces TCP, so that tests can run on a fake clock.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
}

// Defaults are Ironic's timeout, and limits that real agents keep to.
func Defaults() Config {
	return Config{Timeout: 60 * time.Second, Connect: 10 * time.Second, Idle: 30 * time.Second, Largest: 16 << 20}
}

// Address is where an agent answers, as its heartbeat reported.
type Address struct {
	URL         string // callback_url; its path is kept
	Certificate string // agent_verify_ca, PEM; "" = by the system's authorities
	Token       string
	Version     string // agent_version, for messages
	Drive       int    // bytes of the config drive that requests and answers may carry; it lengthens their timeout
}

// Agents keeps the connections to all agents.
type Agents struct {
	cfg       Config
	transport *http.Transport
	client    *http.Client
}

// New returns a client of agents. Close it at the end.
func New(cfg Config) *Agents {
	a := &Agents{cfg: cfg}
	a.transport = &http.Transport{
		DialContext: a.dial, DialTLSContext: a.dialTLS,
		MaxIdleConnsPerHost: 1, IdleConnTimeout: cfg.Idle,
		DisableCompression: true, MaxResponseHeaderBytes: 64 << 10,
	}
	a.client = &http.Client{
		Transport:     a.transport,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }, // it would carry the token elsewhere
	}
	return a
}

// Close closes idle connections.
func (a *Agents) Close() { a.transport.CloseIdleConnections() }

// Agent is one agent at one address.
type Agent struct {
	agents *Agents
	at     Address
	url    *url.URL
	key    string // names its connections: another certificate or token has others
	name   string // for messages
}

// At is the agent at an address. Nothing is sent.
func (a *Agents) At(at Address) (*Agent, error) {
	u, err := url.Parse(at.URL)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" || u.User != nil || u.RawQuery != "" || u.Fragment != "" {
		return nil, &Error{Kind: Invalid, Op: "address", Err: errors.New("wanted a callback URL like https://192.0.2.7:9999, without user and query")}
	}
	if at.Certificate != "" && len(blocks(at.Certificate)) == 0 {
		return nil, &Error{Kind: Invalid, Op: "address", Agent: u.Redacted(), Err: errors.New("wanted its certificate as PEM, found none in agent_verify_ca")}
	}
	sum := sha256.Sum256([]byte(strings.Join([]string{at.URL, at.Certificate, at.Token}, "\x00")))
	name := u.Redacted()
	if v := clip(at.Version, 40); v != "" {
		name += " (version " + v + ")"
	}
	return &Agent{agents: a, at: at, url: u, key: hex.EncodeToString(sum[:12]), name: name}, nil
}
