// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package deployed

import (
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"os"
	"path/filepath"

	"golang.org/x/crypto/bcrypt"

	"ferrite/cluster/certs"
)

const user = "admin"

// credentials are a CA and a user. The zero value is none.
type credentials struct {
	flags    []string // give them to a conductor
	tls      *tls.Config
	password string
}

// newCredentials writes their files into a folder.
func newCredentials(dir string) (credentials, error) {
	c := credentials{password: rand.Text(), flags: []string{"--api-tls-auto", "--auth-strategy", "http_basic"}}
	ca, key, err := certs.NewAuthority()
	if err != nil {
		return c, err
	}
	hash, err := bcrypt.GenerateFromPassword([]byte(c.password), bcrypt.MinCost)
	if err != nil {
		return c, err
	}
	for flag, content := range map[string][]byte{"tls-ca": ca, "tls-ca-key": key, "htpasswd-file": fmt.Appendf(nil, "%s:%s\n", user, hash)} {
		file := filepath.Join(dir, flag)
		if err := os.WriteFile(file, content, 0o600); err != nil {
			return c, err
		}
		c.flags = append(c.flags, "--"+flag, file)
	}
	c.tls = &tls.Config{RootCAs: x509.NewCertPool(), MinVersion: tls.VersionTLS13}
	c.tls.RootCAs.AppendCertsFromPEM(ca)
	return c, nil
}
