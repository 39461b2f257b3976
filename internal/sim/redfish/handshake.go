// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"bytes"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"math/big"
	"net"
	"slices"
	"sync"
)

// Handshake is an old or unusual way to speak TLS 1.2; "" = the usual one.
type Handshake string

// The handshakes.
const (
	NegativeSerial Handshake = "negative-serial" // which spoils the authority's signature
	OnlyP521       Handshake = "p521"
	OnlyRSA        Handshake = "rsa"         // key exchange; it hangs up on a client that does not offer it
	NoCommonSuite  Handshake = "no-suite"    // as a BMC that has only DHE
	CommonName     Handshake = "common-name" // a certificate without alternative names
	OtherName      Handshake = "other-name"  // the same, for another host
	OnlyTLS11      Handshake = "tls1.1"
)

var handshakes = []Handshake{"", NegativeSerial, OnlyP521, OnlyRSA, NoCommonSuite, CommonName, OtherName, OnlyTLS11}

var rsaKey = sync.OnceValues(func() (crypto.Signer, error) { return rsa.GenerateKey(rand.Reader, 2048) })

// SetHandshake changes the TLS of the BMC's next connections.
func (b *BMC) SetHandshake(h Handshake) {
	b.wire.mu.Lock()
	defer b.wire.mu.Unlock()
	b.wire.handshake = h
}

func (b *BMC) handshake() Handshake {
	b.wire.mu.Lock()
	defer b.wire.mu.Unlock()
	return b.wire.handshake
}

func (h Handshake) config(b *BMC, hello *tls.ClientHelloInfo) (_ *tls.Config, err error) {
	ca, address := b.s.authority, b.s.fleet.Addr(b.index).Addr()
	cfg, t := &tls.Config{MaxVersion: tls.VersionTLS12}, template(address.String()) // as old BMCs do
	t.IPAddresses, t.SerialNumber = []net.IP{address.AsSlice()}, big.NewInt(0x7e5e41a1)
	var key crypto.Signer = ca.key
	switch h {
	case OnlyP521:
		cfg.CurvePreferences = []tls.CurveID{tls.CurveP521}
		key, err = ecdsa.GenerateKey(elliptic.P521(), rand.Reader)
	case OnlyRSA:
		cfg.CipherSuites = []uint16{tls.TLS_RSA_WITH_AES_256_CBC_SHA}
		if !slices.Contains(hello.CipherSuites, cfg.CipherSuites[0]) {
			return nil, errors.Join(errors.New("no common suite"), hello.Conn.Close())
		}
		key, err = rsaKey()
	case NoCommonSuite:
		cfg.CipherSuites = []uint16{tls.TLS_ECDHE_ECDSA_WITH_RC4_128_SHA}
	case CommonName:
		t.IPAddresses = nil
	case OtherName:
		t.IPAddresses, t.Subject.CommonName = nil, "other.example"
	case OnlyTLS11:
		cfg.MinVersion, cfg.MaxVersion = tls.VersionTLS11, tls.VersionTLS11
	default:
	}
	if err != nil {
		return nil, err
	}
	der, err := x509.CreateCertificate(rand.Reader, t, ca.cert, key.Public(), ca.key)
	if h == NegativeSerial { // crypto/x509 writes none
		der = bytes.Replace(der, t.SerialNumber.Bytes(), []byte{0x8e, 0x5e, 0x41, 0xa1}, 1)
	}
	cfg.Certificates = []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}}
	return cfg, err
}
