// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package textfile

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
)

// KeyPair reads a certificate, with its chain behind it, and its key.
func KeyPair(cert, key string) (tls.Certificate, error) {
	c, err := Read(cert)
	if err != nil {
		return tls.Certificate{}, err
	}
	k, err := Read(key)
	if err != nil {
		return tls.Certificate{}, err
	}
	pair, err := tls.X509KeyPair(c, k)
	if err != nil {
		return tls.Certificate{}, fmt.Errorf("%w (the certificate must come before its chain, and the key must have no password)", err)
	}
	return pair, nil
}

// Certificates reads the certificates of a file, in its order. It requires at least one.
func Certificates(file string) ([]*x509.Certificate, error) {
	text, err := Read(file)
	if err != nil {
		return nil, err
	}
	certs, remarks := parse(text)
	switch {
	case len(certs) > 0:
		return certs, nil
	case len(remarks) > 0:
		return nil, fmt.Errorf("%s, %s", file, remarks[0])
	}
	return nil, fmt.Errorf("%s: wanted certificates in PEM, found none", file)
}

// Roots reads trusted CA certificates. It skips other content, because system bundles have certificates that Go rejects; see Unread.
func Roots(file string) (*x509.CertPool, error) {
	certs, err := Certificates(file)
	if err != nil {
		return nil, err
	}
	pool := x509.NewCertPool()
	for _, c := range certs {
		pool.AddCert(c)
	}
	return pool, nil
}

// Unread reports the certificates of a file that are skipped.
func Unread(file string) ([]Remark, error) {
	text, err := Read(file)
	if err != nil {
		return nil, err
	}
	_, remarks := parse(text)
	return remarks, nil
}

// parse finds the certificates in a text, and where it holds some that cannot be read.
func parse(text []byte) (certs []*x509.Certificate, remarks []Remark) {
	const begin = "-----BEGIN "
	line := 1 // where text begins
	for len(text) > 0 {
		block, rest := pem.Decode(text)
		read := text[:len(text)-len(rest)]
		if block == nil {
			read, rest = text, nil
		}
		var begun []int // lines of all blocks in what was read: the last one is the block, those before it were skipped
		for l := range bytes.Lines(read) {
			if bytes.HasPrefix(bytes.TrimSpace(l), []byte(begin)) {
				begun = append(begun, line)
			}
			line++
		}
		if n := len(begun) - 1; block != nil && n >= 0 {
			if block.Type == "CERTIFICATE" {
				if c, err := x509.ParseCertificate(block.Bytes); err == nil {
					certs = append(certs, c)
				} else {
					remarks = append(remarks, Remark{Line: begun[n], Why: "the certificate that begins here cannot be read: " + err.Error()})
				}
			}
			begun = begun[:n]
		}
		for _, l := range begun {
			remarks = append(remarks, Remark{Line: l, Why: "what begins here cannot be read: wanted no blanks before it, and base64 up to a line with the same words behind END"})
		}
		text = rest
	}
	return certs, remarks
}
