// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package textfile

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"strings"
)

const typeCertificate = "CERTIFICATE" // of a PEM block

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
		return tls.Certificate{}, unfit(c, k, err)
	}
	return pair, nil
}

// unfit finds the cause that crypto/tls does not report.
func unfit(cert, key []byte, err error) error {
	if why := lockedKey(key); why != "" {
		return errors.New(why)
	}
	certs, _ := parse(cert)
	for i, c := range certs {
		if _, wrong := tls.X509KeyPair(pem.EncodeToMemory(&pem.Block{Type: typeCertificate, Bytes: c.Raw}), key); wrong != nil {
			continue
		}
		whose := ""
		if certs[0].IsCA {
			whose = "that of the CA, "
		}
		return fmt.Errorf("the first certificate is %s%q, and the key belongs to number %d, %q: wanted that one first, then its chain", whose, certs[0].Subject, i+1, c.Subject)
	}
	if len(certs) > 0 && strings.Contains(err.Error(), "does not match") {
		return fmt.Errorf("the key is not that of the certificate %q: wanted the two that were made together", certs[0].Subject)
	}
	for what, text := range map[string][]byte{"certificate": cert, "key": key} {
		if isBinary(text) {
			return fmt.Errorf("the %s %s", what, binaryPEM)
		}
	}
	return err
}

// lockedKey says why the first key of a file cannot be opened, whatever the certificate; "" = the cause is elsewhere.
func lockedKey(text []byte) string {
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		switch {
		case block.Type == "ENCRYPTED PRIVATE KEY", strings.Contains(block.Headers["Proc-Type"], "ENCRYPTED"):
			return "the key is encrypted: wanted one without a password, as \"openssl pkey -in KEY -out PLAIN\" writes it"
		case block.Type == "OPENSSH PRIVATE KEY":
			return "the key is in the format of OpenSSH: wanted PEM, as \"ssh-keygen -p -m PKCS8 -f KEY\" makes of it"
		case strings.HasSuffix(block.Type, "PRIVATE KEY"):
			return ""
		}
	}
	return ""
}

const binaryPEM = "is binary: wanted PEM, as \"openssl x509\" and \"openssl pkey\" make of DER, and \"openssl pkcs12\" of PKCS 12"

// isBinary reports whether a file holds raw ASN.1: a sequence whose length takes more than a byte.
func isBinary(b []byte) bool { return len(b) > 1 && b[0] == 0x30 && b[1] > 0x80 }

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
	case isBinary(text):
		return nil, fmt.Errorf("%s %s", file, binaryPEM)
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
			if block.Type == typeCertificate {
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
