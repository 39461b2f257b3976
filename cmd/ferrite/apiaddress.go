// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"crypto/x509"
	"fmt"
	"net"
	"net/url"
	"os"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"ferrite/internal/config"
	"ferrite/internal/failover"
	"ferrite/internal/textfile"
)

const defaultAPI = "http://127.0.0.1:6385"

// nextAddress finds the start of a further URL. A comma alone is no separator, because a password may contain one.
var nextAddress = regexp.MustCompile(`[,\s]+(https?://)`)

// apiAddresses splits the value of --api. It returns at least one element.
func apiAddresses(list string) []string {
	return strings.Split(nextAddress.ReplaceAllString(strings.Trim(list, ", \t\r\n"), "\x00$1"), "\x00")
}

// firstListening picks one conductor for a command that examines only one.
func firstListening(addresses []string) string {
	if len(addresses) == 1 {
		return addresses[0]
	}
	for _, address := range addresses {
		u, err := url.Parse(address)
		if err != nil {
			return address
		}
		if c, err := net.DialTimeout("tcp", net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), u.Scheme)), failover.ConnectTimeout); err == nil {
			_ = c.Close()
			return address
		}
	}
	return addresses[0]
}

// useLocalAPI points --api and --ca-file at this machine's conductor, unless the user has named an API.
func useLocalAPI(c *cobra.Command) {
	api, ca := c.Flags().Lookup("api"), c.Flags().Lookup("ca-file")
	if api == nil || ca == nil || api.Changed || api.DefValue != defaultAPI || os.Getenv("FERRITE_API") != "" {
		return
	}
	file, _ := configFile(c)
	if file == "" {
		return
	}
	s, err := peekSettings(c, nil)
	if err != nil {
		fmt.Fprintf(c.ErrOrStderr(), "ferrite: using %s, because %s cannot be used: %s\n", defaultAPI, file, oneLine(err))
		return
	}
	_ = api.Value.Set(ownAPI(s)) // a string flag takes any value
	if ca.Value.String() == "" {
		_ = ca.Value.Set(ownAuthority(s))
	}
}

// ownAuthority is the file that verifies the local API; "" = the system's authorities.
func ownAuthority(s *config.Config) string {
	if s.IssuesAPICertificate() {
		return s.String("tls_ca")
	}
	chain, err := textfile.Certificates(s.String("api_tls_cert"))
	if err != nil {
		return ""
	}
	options := x509.VerifyOptions{Intermediates: x509.NewCertPool()}
	for _, cert := range chain[1:] {
		options.Intermediates.AddCert(cert)
	}
	for _, file := range []string{"", s.String("tls_ca")} { // an authority also covers the other conductors
		options.Roots, _ = textfile.Roots(file) // nil = the system's
		if _, err := chain[0].Verify(options); err == nil {
			return file
		}
	}
	return s.String("api_tls_cert")
}
