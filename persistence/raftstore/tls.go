// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"regexp"
	"time"

	"ferrite/persistence/clusterversion"
)

// CheckTLS verifies a conductor's certificate against its own CA, as client and as server, before a peer has to refuse it. hosts are the
// addresses that peers use; "" = unknown.
func CheckTLS(c *tls.Config, hosts ...string) error {
	if c == nil || len(c.Certificates) == 0 || len(c.Certificates[0].Certificate) == 0 {
		return nil
	}
	leaf, between, err := parsed(c.Certificates[0])
	if err != nil {
		return fmt.Errorf("the certificate of this conductor: %w", err)
	}
	for _, row := range []struct {
		roots *x509.CertPool
		use   x509.ExtKeyUsage
	}{{c.RootCAs, x509.ExtKeyUsageServerAuth}, {c.ClientCAs, x509.ExtKeyUsageClientAuth}} {
		if row.roots == nil {
			continue
		}
		if _, err := leaf.Verify(x509.VerifyOptions{Roots: row.roots, Intermediates: between, KeyUsages: []x509.ExtKeyUsage{row.use}}); err != nil {
			return fmt.Errorf("the certificate of this conductor %s", untrusted(err))
		}
	}
	if c.ServerName != "" {
		hosts = []string{c.ServerName}
	}
	for _, host := range hosts {
		if host == "" {
			continue
		}
		if err := leaf.VerifyHostname(host); err != nil {
			return fmt.Errorf("the certificate of this conductor %s", untrusted(err))
		}
	}
	return nil
}

// trusted is CheckTLS for the address that the others have.
func (n *Net) trusted(name string) error {
	if n == nil || n.TLS == nil {
		return nil
	}
	host := ""
	if at, ok := n.Address(name); ok {
		host, _, _ = net.SplitHostPort(at)
	}
	if err := CheckTLS(n.TLS(), host); err != nil {
		return errors.Join(err, n.Listener.Close())
	}
	return nil
}

// untrusted explains what is wrong with a certificate, and what to do.
func untrusted(err error) string {
	var invalid x509.CertificateInvalidError
	var unknown x509.UnknownAuthorityError
	var name x509.HostnameError
	switch {
	case errors.As(err, &unknown):
		return "is not signed by --tls-ca: give all conductors certificates of one authority, and its certificate as --tls-ca"
	case errors.As(err, &name):
		return fmt.Sprintf("is not for %s: make one with that address as subjectAltName (%v)", name.Host, err)
	case errors.As(err, &invalid) && invalid.Reason == x509.Expired:
		return fmt.Sprintf("is valid from %s to %s, it is %s: make a new one, or set the clock",
			invalid.Cert.NotBefore.UTC().Format(time.DateTime), invalid.Cert.NotAfter.UTC().Format(time.DateTime), time.Now().UTC().Format("2006-01-02 15:04")) // told once a minute
	case errors.As(err, &invalid) && invalid.Reason == x509.IncompatibleUsage:
		return "may not be used for both directions: make one with extendedKeyUsage=serverAuth,clientAuth"
	}
	return "is no good: " + err.Error()
}

const (
	inClear = "speaks in clear, this conductor speaks TLS: give both --tls-ca, --tls-cert and --tls-key, or neither"
	inTLS   = "speaks TLS, this conductor speaks in clear: give both --tls-ca, --tls-cert and --tls-key, or neither"
)

// unsafe is the reason why TLS failed on a connection.
type unsafe struct {
	text string
	err  error
}

func (u *unsafe) Error() string { return u.text }
func (u *unsafe) Unwrap() error { return u.err }

// named attributes a handshake error to a setting, or returns err unchanged.
func named(err error) error {
	var cert *tls.CertificateVerificationError
	var clear tls.RecordHeaderError
	var alert tls.AlertError
	switch {
	case err == nil:
		return nil
	case errors.As(err, &cert):
		return &unsafe{"its certificate " + untrusted(cert.Err), err}
	case errors.As(err, &clear):
		return &unsafe{"it " + inClear, err}
	case errors.As(err, &alert):
		return &unsafe{fmt.Sprintf("it does not take the certificate of this conductor (%v): check its log, --tls-ca there and --tls-cert here", alert), err}
	}
	return err
}

// tlsRecord is the first byte of a connection under TLS.
const tlsRecord = 0x16

// secure runs the TLS handshake on an accepted connection. A plaintext peer gets a plaintext refusal.
func (p *port) secure(c net.Conn) (net.Conn, bool) {
	if p.s.cfg.Net.TLS == nil {
		return c, true
	}
	over := tls.Server(c, p.s.cfg.Net.TLS())
	err := over.Handshake()
	if err == nil {
		return over, true
	}
	var trouble *unsafe
	if errors.As(named(err), &trouble) || err.Error() == "tls: client didn't provide a certificate" {
		text := err.Error()
		if trouble != nil {
			text = trouble.text
		}
		p.complain(c.RemoteAddr().String(), text)
	}
	var clear tls.RecordHeaderError
	if errors.As(err, &clear) && clear.Conn != nil {
		told := hello{Version: clusterversion.V1, Knows: clusterversion.Newest, Name: p.s.cfg.Name, Refused: p.s.cfg.Name + " " + inTLS}
		_ = writeJSON(c, told)
	}
	drainAndClose(c)
	return nil, false
}

// complain logs a failed connection with the peer's address.
func (p *port) complain(at, text string) {
	host, _, _ := net.SplitHostPort(at)
	if p.s.logged.due(host + text) {
		p.s.log.Warn("a connection to the log's port is refused", "from", host, "reason", text)
	}
}

// unsecured answers a TLS client on a plaintext port with bytes that it recognizes as not TLS.
func (p *port) unsecured(c net.Conn) {
	p.complain(c.RemoteAddr().String(), "it "+inTLS)
	_, _ = io.WriteString(c, "ferrite: this port speaks in clear\n")
	drainAndClose(c)
}

// drainAndClose closes a connection after reading what is left on it: a close with unread bytes resets it, and the peer may lose our last
// answer.
func drainAndClose(c net.Conn) {
	if half, ok := c.(interface{ CloseWrite() error }); ok {
		_ = half.CloseWrite()
	}
	_ = c.SetReadDeadline(time.Now().Add(time.Second))
	_, _ = io.CopyN(io.Discard, c, maxHello)
	_ = c.Close()
}

var portNumbers = regexp.MustCompile(`:\d+\b`)

// withoutPorts strips port numbers, so that a text is the same for each connection.
func withoutPorts(text string) string { return portNumbers.ReplaceAllString(text, "") }
