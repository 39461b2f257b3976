// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package join

import (
	"crypto/sha256"
	"crypto/x509"
	"encoding/hex"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

const tokenPrefix = "ferrite1"

// token authenticates both sides of a join.
type token struct {
	pin    string // digest of the last certificate in the API's chain
	secret string
}

var tokenForm = regexp.MustCompile(`^` + tokenPrefix + `\.([0-9a-f]{64})\.([A-Z2-7]{26,64})$`)

func (t token) text() string { return tokenPrefix + "." + t.pin + "." + t.secret }

func parseToken(text string) (token, error) {
	parts := tokenForm.FindStringSubmatch(strings.TrimSpace(text))
	if parts == nil {
		return token{}, fmt.Errorf("--token (join_token) has %d characters and is not a join token: wanted the whole word that begins with %s, as \"ferrite cluster token\" prints it", len(text), tokenPrefix)
	}
	return token{pin: parts[1], secret: parts[2]}, nil
}

func digest(b []byte) string {
	sum := sha256.Sum256(b)
	return hex.EncodeToString(sum[:])
}

// verify accepts a chain that leads from a certificate for host to the pinned one.
func (t token) verify(host string, chain []*x509.Certificate) error {
	i := slices.IndexFunc(chain, func(c *x509.Certificate) bool { return digest(c.Raw) == t.pin })
	if i < 0 {
		return errors.New("its certificate does not match the token, so the token was not sent: use the address of the conductor that created the token, not that of a proxy or another cluster")
	}
	options := x509.VerifyOptions{DNSName: host, Roots: x509.NewCertPool(), Intermediates: x509.NewCertPool()}
	options.Roots.AddCert(chain[i])
	for _, c := range chain[1:] {
		options.Intermediates.AddCert(c)
	}
	_, err := chain[0].Verify(options)
	return err
}
