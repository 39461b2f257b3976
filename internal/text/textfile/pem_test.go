// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package textfile

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"strings"
	"testing"
	"time"
)

// issued is a certificate and its key, both as PEM.
type issued struct {
	cert, key string
	der       []byte
	parsed    *x509.Certificate
	private   *ecdsa.PrivateKey
}

// issue makes a certificate; without a CA it is one.
func issue(t *testing.T, name string, ca *issued) issued {
	t.Helper()
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: name}, NotAfter: time.Now().Add(time.Hour), IsCA: ca == nil, BasicConstraintsValid: true,
	}
	parent, signer := template, private
	if ca != nil {
		parent, signer = ca.parsed, ca.private
	}
	der, err := x509.CreateCertificate(rand.Reader, template, parent, private.Public(), signer)
	if err != nil {
		t.Fatal(err)
	}
	parsed, err := x509.ParseCertificate(der)
	if err != nil {
		t.Fatal(err)
	}
	key, err := x509.MarshalPKCS8PrivateKey(private)
	if err != nil {
		t.Fatal(err)
	}
	return issued{block("CERTIFICATE", der), block("PRIVATE KEY", key), der, parsed, private}
}

func block(kind string, b []byte) string {
	return string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: b}))
}

func TestKeyPairs(t *testing.T) {
	ca := issue(t, "our CA", nil)
	host := issue(t, "c1", &ca)
	other := issue(t, "c2", &ca)
	for what, c := range map[string]struct{ cert, key, want string }{ // want "" = they fit
		"a pair":                    {host.cert, host.key, ""},
		"with its chain":            {host.cert + ca.cert, host.key, ""},
		"with byte-order marks":     {"\uFEFF" + host.cert + ca.cert, "\uFEFF" + host.key, ""},
		"saved as UTF-16":           {utf16(host.cert, false), utf16(host.key, true), ""},
		"with a comment in Latin-1": {"Stra\xdfe 1\n" + host.cert, host.key, ""},
		"the CA first":              {ca.cert + host.cert, host.key, "must come before its chain"},
		"the key of another":        {host.cert, other.key, "does not match"},
		"a key with a password":     {host.cert, block("ENCRYPTED PRIVATE KEY", []byte("sealed")), "must have no password"},
		"a binary certificate":      {string(host.der), host.key, "like a binary file"},
		"the two exchanged":         {host.key, host.cert, "switched"},
	} {
		pair, err := KeyPair(write(t, "c.pem", c.cert), write(t, "k.pem", c.key))
		switch {
		case c.want != "" && (err == nil || !strings.Contains(err.Error(), c.want)):
			t.Errorf("%s: %v; wanted %q", what, err, c.want)
		case c.want == "" && (err != nil || string(pair.Certificate[0]) != string(host.der)):
			t.Errorf("%s: %v", what, err)
		}
	}
	if _, err := KeyPair("none.pem", "none.pem"); err == nil || !strings.Contains(err.Error(), "none.pem") {
		t.Errorf("without files: %v", err)
	}
}

// TestCertificatesThatArePassedOverAreNamed: a damaged certificate is reported, and the others are still used.
func TestCertificatesThatArePassedOverAreNamed(t *testing.T) {
	a, b := issue(t, "a", nil), issue(t, "b", nil)
	cut := a.cert[:len(a.cert)/2] + "\n"
	lines := 1 + strings.Count(b.cert, "\n")
	for what, c := range map[string]struct {
		text string
		good int
		at   []int
	}{
		"all good":           {"# ours\n" + a.cert + "\n" + b.cert, 2, nil},
		"a byte-order mark":  {"\uFEFF" + a.cert + b.cert, 2, nil},
		"blanks before one":  {b.cert + "  " + a.cert, 1, []int{lines}},
		"the first is cut":   {cut + b.cert, 1, []int{1}},
		"the last is cut":    {b.cert + cut, 1, []int{lines}},
		"no certificate":     {b.cert + block("CERTIFICATE", []byte("junk")) + a.cert, 2, []int{lines}},
		"a key is no remark": {b.cert + b.key, 1, nil},
	} {
		file := write(t, "ca.pem", c.text)
		certs, err := Certificates(file)
		if err != nil || len(certs) != c.good {
			t.Errorf("%s: %d certificates, %v; wanted %d", what, len(certs), err, c.good)
		}
		if _, err := Roots(file); err != nil {
			t.Errorf("%s: %v", what, err)
		}
		remarks, err := Unread(file)
		if err != nil || len(remarks) != len(c.at) {
			t.Errorf("%s: %v, %v; wanted lines %v", what, remarks, err, c.at)
			continue
		}
		for i, r := range remarks {
			if r.Line != c.at[i] {
				t.Errorf("%s: %s; wanted line %d", what, r, c.at[i])
			}
		}
	}
	for text, want := range map[string]string{"": "found none", a.key: "found none", cut: "line 1: what begins here cannot be read", string(a.der): "like a binary file"} {
		if _, err := Roots(write(t, "ca.pem", text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.20q: %v; wanted %q", text, err, want)
		}
	}
}
