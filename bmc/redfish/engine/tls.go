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
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"ferrite/internal/textfile"
)

// curves leaves out the post-quantum key share, which triples the size of the hello.
var curves = []tls.CurveID{tls.X25519, tls.CurveP256, tls.CurveP384}

// ticket is a session cache for one server. It holds the session encoded, because a parsed certificate takes several kilobytes.
type ticket struct {
	saved atomic.Pointer[savedSession]
}

type savedSession struct{ ticket, state []byte }

// Get implements tls.ClientSessionCache.
func (t *ticket) Get(string) (*tls.ClientSessionState, bool) {
	saved := t.saved.Load()
	if saved == nil {
		return nil, false
	}
	state, err := tls.ParseSessionState(saved.state)
	if err != nil {
		return nil, false
	}
	s, err := tls.NewResumptionState(saved.ticket, state)
	return s, err == nil
}

// Put implements tls.ClientSessionCache.
func (t *ticket) Put(_ string, s *tls.ClientSessionState) {
	var saved *savedSession
	if id, state, err := s.ResumptionState(); err == nil && state != nil {
		if encoded, err := state.Bytes(); err == nil {
			saved = &savedSession{slices.Clone(id), slices.Clone(encoded)}
		}
	}
	t.saved.Store(saved)
}

func (c *Client) handshake(ctx context.Context, raw net.Conn, oldSuites bool) (_ net.Conn, err error) {
	p := c.place
	cfg := &tls.Config{
		ServerName: p.Host, InsecureSkipVerify: p.Insecure, MinVersion: p.MinVersion, CurvePreferences: curves,
		ClientSessionCache: &c.ticket, CipherSuites: CipherSuites(p.Ciphers),
	}
	if oldSuites {
		cfg.CipherSuites = CipherSuites("ALL")
	}
	if p.CA != "" {
		if cfg.RootCAs, err = c.e.authorities(p.CA); err != nil {
			return nil, err
		}
	}
	secured := tls.Client(raw, cfg)
	if err := secured.HandshakeContext(ctx); err != nil {
		return nil, err
	}
	if p.Insecure {
		c.noteCertificate(sha256.Sum256(secured.ConnectionState().PeerCertificates[0].Raw))
	}
	return secured, nil
}

func handshakeRefused(err error) bool {
	op, ok := errors.AsType[*net.OpError](err)
	return ok && op.Op == "remote error" // a TLS alert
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
	files := []string{path}
	entries, _ := os.ReadDir(path) // a file has none
	for _, entry := range entries[:min(len(entries), 1024)] {
		files = append(files, filepath.Join(path, entry.Name()))
	}
	pool, found := x509.NewCertPool(), false
	for _, file := range files {
		if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() || info.Size() == 0 {
			continue
		}
		if text, err := textfile.Read(file); err == nil && pool.AppendCertsFromPEM(text) {
			found = true
		}
	}
	if !found {
		return nil, fmt.Errorf("wanted PEM certificates in %s, found none that can be read", path)
	}
	e.pools.Store(path, &authorities{pool, time.Now()})
	return pool, nil
}

var opensslSpelling = strings.NewReplacer("TLS_RSA_WITH_", "", "TLS_", "", "WITH_", "", "AES_", "AES", "CBC_", "", "POLY1305_SHA256", "POLY1305", "_", "-")

// CipherSuites returns the suites up to TLS 1.2 that an OpenSSL cipher list selects. It understands names of suites, their parts
// (ECDHE+AESGCM), ALL, DEFAULT, HIGH and exclusions. RC4 and 3DES are never selected.
func CipherSuites(list string) (ids []uint16) {
	if list == "" {
		return nil
	}
	rules := strings.FieldsFunc(list, func(r rune) bool { return strings.ContainsRune(":, @", r) })
	for _, suite := range slices.Concat(tls.CipherSuites(), tls.InsecureCipherSuites()) {
		name := opensslSpelling.Replace(suite.Name)
		words := append(strings.Split(name, "-"), name, suite.Name, "ALL", "DEFAULT", "HIGH")
		for part, alias := range map[string]string{"GCM": "AESGCM", "AES": "AES", "ECDHE": "EECDH"} {
			if strings.Contains(name, part) {
				words = append(words, alias)
			}
		}
		wanted, banned := false, slices.Contains(words, "RC4") || slices.Contains(words, "3DES")
		for _, rule := range rules {
			if !slices.ContainsFunc(strings.Split(strings.TrimLeft(rule, "!-"), "+"), func(w string) bool { return !slices.Contains(words, w) }) {
				wanted, banned = rule[0] != '-', banned || rule[0] == '!'
			}
		}
		if wanted && !banned && !slices.Contains(suite.SupportedVersions, tls.VersionTLS13) {
			ids = append(ids, suite.ID)
		}
	}
	return ids
}
