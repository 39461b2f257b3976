// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"ferrite/internal/netutil/trust"
)

// ticket is a session cache for one server. Its parsed certificates are shared with a kept connection, and save a new one their parsing.
type ticket struct {
	saved atomic.Pointer[tls.ClientSessionState]
}

// Get implements tls.ClientSessionCache.
func (t *ticket) Get(string) (*tls.ClientSessionState, bool) {
	s := t.saved.Load()
	return s, s != nil
}

// Put implements tls.ClientSessionCache.
func (t *ticket) Put(_ string, s *tls.ClientSessionState) { t.saved.Store(s) }

// handshake secures a new connection.
func (c *Client) handshake(ctx context.Context, k *conn, o offer) (err error) {
	p := c.place
	cfg := &tls.Config{
		ServerName: p.Host, InsecureSkipVerify: p.Insecure, MinVersion: p.MinVersion, CurvePreferences: o.curves(),
		ClientSessionCache: &c.ticket, CipherSuites: CipherSuites(p.Ciphers),
	}
	if o == offerOldSuites {
		cfg.CipherSuites = CipherSuites("ALL")
	}
	if p.CA != "" {
		if cfg.RootCAs, err = c.e.authorities(p.CA); err != nil {
			return err
		}
		cfg.InsecureSkipVerify = true // verify takes the place of the built-in check
		cfg.VerifyConnection = func(s tls.ConnectionState) error { return c.verify(s, cfg.RootCAs) }
	} else if !p.Insecure {
		cfg.RootCAs = trust.System()
	}
	if c.expiry() != 0 { // a resumed session would not show the renewal
		c.ticket.Put("", nil)
	}

	secured := tls.Client(k.socket, cfg)
	if err := secured.HandshakeContext(ctx); errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, syscall.ECONNRESET) {
		return fmt.Errorf("%w (%w)", errHungUp, err)
	} else if err != nil {
		return err
	}

	state := secured.ConnectionState()
	c.noteValidity(state.VerifiedChains)
	k.Conn = secured
	k.curve = state.CurveID
	for _, cert := range state.PeerCertificates {
		k.certificates += len(cert.Raw)
	}
	if p.Insecure {
		c.noteCertificate(sha256.Sum256(state.PeerCertificates[0].Raw))
	}
	return nil
}

// verify checks a certificate against the operator's own authorities. Many BMCs have one without alternative names: then the common
// name counts, unless an authority restricts names, since such restrictions do not cover it. A certificate that the operator has listed
// itself needs no name, because a factory cannot know the BMC's address.
func (c *Client) verify(s tls.ConnectionState, roots *x509.CertPool) error {
	if s.DidResume { // the ticket is from a verified connection of this client
		return nil
	}
	leaf, between := s.PeerCertificates[0], x509.NewCertPool()
	for _, cert := range s.PeerCertificates[1:] {
		between.AddCert(cert)
	}
	chains, err := leaf.Verify(x509.VerifyOptions{Roots: roots, Intermediates: between})
	isListed := slices.ContainsFunc(chains, func(chain []*x509.Certificate) bool { return len(chain) == 1 })
	if err == nil && !isListed {
		named := len(leaf.DNSNames)+len(leaf.IPAddresses) == 0 && strings.EqualFold(leaf.Subject.CommonName, c.place.Host)
		if !named || slices.ContainsFunc(slices.Concat(chains...), restrictsNames) {
			err = leaf.VerifyHostname(c.place.Host)
		}
	}
	if err != nil {
		return &tls.CertificateVerificationError{UnverifiedCertificates: s.PeerCertificates, Err: err}
	}
	c.noteValidity(chains)
	return nil
}

func restrictsNames(c *x509.Certificate) bool {
	return len(c.PermittedDNSDomains)+len(c.ExcludedDNSDomains)+len(c.PermittedIPRanges)+len(c.ExcludedIPRanges) > 0
}

var errHungUp = errors.New("the BMC has closed the connection in the TLS handshake")

// handshakeRefused reports whether the BMC may have found no cipher suite that it likes. Some hang up instead of sending an alert.
func handshakeRefused(err error) bool {
	op, ok := errors.AsType[*net.OpError](err)
	return ok && op.Op == "remote error" || errors.Is(err, errHungUp)
}

// noteCertificate reports an unverified certificate that differs from the previous one.
func (c *Client) noteCertificate(now [32]byte) {
	c.mu.Lock()
	before := c.fingerprint
	c.fingerprint = now
	c.mu.Unlock()
	if before != now && before != [32]byte{} {
		c.e.certificateSwaps.Add(1)
		c.e.cfg.Logger.Warn("the unverified certificate of a BMC has changed", "bmc", c.place.String(),
			"old_sha256", hex.EncodeToString(before[:]), "new_sha256", hex.EncodeToString(now[:]))
	}
}

// authorities are the certificates of a file or directory. They are read again after a few seconds, so a renewal needs no restart.
type authorities struct {
	pool *x509.CertPool
	read time.Time
}

func (e *Engine) authorities(path string) (*x509.CertPool, error) {
	if a, ok := e.pools.Load(path); ok && time.Since(a.(*authorities).read) < 10*time.Second {
		return a.(*authorities).pool, nil
	}
	pool, err := trust.Read(path)
	if err != nil {
		return nil, err
	}
	e.pools.Store(path, &authorities{pool, time.Now()})
	return pool, nil
}
