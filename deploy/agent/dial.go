// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"net"
	"slices"

	"ferrite/internal/netutil/trust"
)

// talkingTo is the key of a request's context under which its agent is found. The transport keeps connections by host name;
// requests name Agent.key there, so that no two agents share one, and the real address comes this way.
type talkingTo struct{}

func (a *Agents) dial(ctx context.Context, network, _ string) (net.Conn, error) {
	ag, ok := ctx.Value(talkingTo{}).(*Agent)
	if !ok {
		return nil, errors.New("no agent to connect to")
	}
	port := cmp.Or(ag.url.Port(), map[string]string{"http": "80", "https": "443"}[ag.url.Scheme])
	dial := a.cfg.Dial
	if dial == nil {
		dial = (&net.Dialer{Timeout: a.cfg.Connect}).DialContext
	}
	return dial(ctx, network, net.JoinHostPort(ag.url.Hostname(), port))
}

func (a *Agents) dialTLS(ctx context.Context, network, addr string) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, a.cfg.Timeout) // the request's cancellation does not reach a dial
	defer cancel()
	conn, err := a.dial(ctx, network, addr)
	if err != nil {
		return nil, err
	}
	ag, _ := ctx.Value(talkingTo{}).(*Agent)
	c := tls.Client(conn, ag.tlsConfig())
	if err := c.HandshakeContext(ctx); err != nil {
		_ = conn.Close()
		return nil, err
	}
	return c, nil
}

// tlsConfig trusts the one certificate that the heartbeat brought, whatever names and dates it has: the clock of a machine that
// was bare a minute ago may say anything. One that has issued the agent's certificate is good too, by the usual rules.
func (ag *Agent) tlsConfig() *tls.Config {
	cfg := ag.agents.cfg.TLS.client(ag.url.Hostname())
	if ag.at.Certificate == "" {
		cfg.RootCAs = trust.System()
		return cfg
	}
	cfg.InsecureSkipVerify = true // VerifyConnection does it
	cfg.VerifyConnection = func(s tls.ConnectionState) error {
		leaf := s.PeerCertificates[0]
		if slices.ContainsFunc(blocks(ag.at.Certificate), func(der []byte) bool { return bytes.Equal(der, leaf.Raw) }) {
			return nil
		}
		roots, between := x509.NewCertPool(), x509.NewCertPool()
		roots.AppendCertsFromPEM([]byte(ag.at.Certificate))
		for _, c := range s.PeerCertificates[1:] {
			between.AddCert(c)
		}
		if _, err := leaf.Verify(x509.VerifyOptions{DNSName: cfg.ServerName, Roots: roots, Intermediates: between}); err != nil {
			return ErrCertificate
		}
		return nil
	}
	return cfg
}

// blocks are the certificates of a PEM text.
func blocks(text string) (out [][]byte) {
	for rest := []byte(text); ; {
		var b *pem.Block
		if b, rest = pem.Decode(rest); b == nil {
			return out
		}
		if b.Type == "CERTIFICATE" {
			out = append(out, b.Bytes)
		}
	}
}
