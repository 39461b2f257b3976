// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package settings

import (
	"crypto/x509"
	"fmt"
	"net"
	"os"

	"github.com/spf13/cobra"

	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/config"
	"ferrite/internal/text/textfile"
)

// UseLocalAPI points --api and --ca-file at this machine's conductor, unless the user has named an API.
func UseLocalAPI(c *cobra.Command) {
	api, ca := c.Flags().Lookup("api"), c.Flags().Lookup("ca-file")
	if api == nil || ca == nil || api.Changed || api.DefValue != cmdutil.DefaultAPI || os.Getenv("FERRITE_API") != "" {
		return
	}
	names, _ := configFiles(c)
	file := names[len(names)-1]
	if file == "" {
		return
	}
	s, err := Peek(c, nil)
	if err != nil {
		fmt.Fprintf(c.ErrOrStderr(), "ferrite: using %s, because %s cannot be used: %s\n", cmdutil.DefaultAPI, file, ui.OneLine(err))
		return
	}
	_ = api.Value.Set(OwnAPI(s)) // a string flag takes any value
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

// OwnAPI is the address of the API that the settings describe, as seen from this machine.
func OwnAPI(s *config.Config) string {
	if proxy := s.String("public_endpoint"); s.OnlySocket() && proxy != "" {
		return proxy
	}

	scheme := "http://"
	if s.HTTPS() {
		scheme = "https://"
	}
	return scheme + LocalAddress(s.String("api_listen"))
}

// LocalAddress returns the address at which this machine reaches a listener. An invalid address is returned as it is.
func LocalAddress(listen string) string {
	if host, port, err := net.SplitHostPort(listen); err == nil && (host == "" || net.ParseIP(host).IsUnspecified()) {
		return net.JoinHostPort("127.0.0.1", port)
	}
	return listen
}
