// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bootserver

import (
	"bytes"
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"ferrite/deploy/boot"
	"ferrite/internal/text/redact"
	"ferrite/node"
)

// The clients that boot_tls_clients may name.
const (
	ClientBMC   = "bmc"   // CDs, removable drives and firmware files
	ClientAgent = "agent" // disk images
	ClientIPXE  = "ipxe"  // scripts, kernels and ramdisks
	ClientUEFI  = "uefi"  // CDs that the machine's firmware fetches, with boot interface redfish-https
)

// TLSConfig holds the settings of the second listener. Both listeners answer every signed URL, so a change of them ends none.
type TLSConfig struct {
	Listen  string   `setting:"boot_tls_listen"`  // host:port; "" = none
	URL     string   `setting:"boot_tls_url"`     // "" = the host of the plain URL, with the port of Listen
	Clients []string `setting:"boot_tls_clients"` // who is given the URL

	Own *tls.Config // has the certificate of boot_tls_cert; nil = the API's is shown
}

// Gives reports whether a kind of client is given the TLS URL.
func (t TLSConfig) Gives(client string) bool { return t.exists() && slices.Contains(t.Clients, client) }

func (t TLSConfig) exists() bool { return t.Listen != "" || t.URL != "" }

func (c Config) validateTLS() error {
	t := c.TLS
	for _, client := range t.Clients {
		if !slices.Contains([]string{ClientBMC, ClientAgent, ClientIPXE, ClientUEFI}, client) {
			return fmt.Errorf("boot_tls_clients holds %q: wanted some of bmc, agent, ipxe and uefi", client)
		}
	}
	u, err := url.Parse(t.URL)
	switch {
	case t.URL != "" && (err != nil || u.Scheme != "https" || u.Hostname() == "" || u.User != nil || strings.ContainsAny(t.URL, "?#$\"'\\ ")):
		return fmt.Errorf("boot_tls_url is %q: wanted one like https://boot.example:6387, without a login or a query", redact.URLs(t.URL))
	case t.exists() && c.Listen == "":
		return errors.New("boot_tls_listen or boot_tls_url is set, but boot_listen is empty: wanted the plain listener too, which may be on loopback")
	case t.Gives(ClientIPXE) && t.Listen == "":
		return errors.New("boot_tls_clients holds ipxe, but boot_tls_listen is empty: wanted an address at which iPXE fetches its scripts by TLS")
	}
	return nil
}

// ServerTLS returns the configuration of the TLS listener, which shows the certificate of another. It offers no HTTP/2, and as a last
// choice the RSA key exchange, because iPXE before 2024 and old BMCs have no other in common with Go.
func ServerTLS(shown *tls.Config) *tls.Config {
	suites := []uint16{tls.TLS_RSA_WITH_AES_128_GCM_SHA256, tls.TLS_RSA_WITH_AES_256_GCM_SHA384, tls.TLS_RSA_WITH_AES_128_CBC_SHA, tls.TLS_RSA_WITH_AES_256_CBC_SHA}
	for _, s := range tls.CipherSuites() {
		suites = append(suites, s.ID)
	}
	return &tls.Config{MinVersion: tls.VersionTLS12, CipherSuites: suites, Certificates: shown.Certificates, GetCertificate: shown.GetCertificate}
}

// tlsURL is the TLS listener's URL for a client that finds the plain listener at another.
func (s *Server) tlsURL(plain string) (string, error) {
	switch {
	case s.TLS.URL != "":
		return strings.TrimRight(s.TLS.URL, "/"), nil
	case s.URL == "" && !s.TLSAddr.IP.IsUnspecified():
		return "https://" + s.TLSAddr.String(), nil
	}
	u, err := url.Parse(plain)
	if err != nil || u.Hostname() == "" {
		return "", errors.New("the plain URL of the boot server names no host: set boot_tls_url")
	}
	return "https://" + net.JoinHostPort(u.Hostname(), strconv.Itoa(s.TLSAddr.Port)), nil
}

// urlFor is where a host finds the plain listener or the secure one.
func (s *Server) urlFor(host string, secure bool) (string, error) {
	switch {
	case !secure:
		return s.baseURL(host)
	case s.TLS.URL != "" || s.URL != "":
		return s.tlsURL(s.URL)
	}
	own, err := ownAddress(s.TLSAddr, host)
	return "https://" + own, err
}

// bmcUsesTLS reports whether a node's BMC is given the TLS URL. A protocol that the node names wins over the setting.
func (s *Server) bmcUsesTLS(n *node.Node) bool {
	switch strings.ToUpper(strings.TrimSpace(text(n.DriverInfo, "vmedia_transport_protocol"))) {
	case "HTTP":
		return false
	case "HTTPS":
		return s.TLS.exists()
	}
	return s.TLS.Gives(ClientBMC)
}

// isoUsesTLS reports whether the reader of a node's CD is given the TLS URL.
func (s *Server) isoUsesTLS(n *node.Node) bool {
	if n.Interfaces["boot"] == "redfish-https" {
		return s.TLS.Gives(ClientUEFI)
	}
	return s.bmcUsesTLS(n)
}

// byListener makes a script name the listener that it was fetched from. If iPXE is to use TLS, the plain listener redirects requests
// for scripts, so DHCP servers need not know of it.
func (s *Server) byListener(plain boot.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h := plain
		switch script := strings.HasSuffix(r.URL.Path, "/ipxe") || strings.Contains(r.URL.Path, "/mac/"); {
		case r.TLS != nil:
			h.URL = cmp.Or(s.TLS.URL, "https://"+r.Host)
		case script && s.TLS.Gives(ClientIPXE):
			base, err := s.tlsURL(cmp.Or(s.URL, "http://"+r.Host))
			if err != nil {
				unavailable(w, err)
			} else {
				http.Redirect(w, r, base+r.URL.RequestURI(), http.StatusFound)
			}
			return
		}
		h.ServeHTTP(w, r)
	})
}

// trust returns the additional initrd of agents; nil = there is none.
func (s *Server) trust() []byte {
	if s.AgentTrust == nil {
		return nil
	}
	return s.AgentTrust()
}

// openTrust never fails for lack of the setting: a machine would retry for ever a script that another conductor has given it.
func (s *Server) openTrust() (f boot.File, err error) {
	archive := s.trust()
	if archive == nil {
		archive, err = boot.TrustArchive(nil)
	}
	f.Content = struct {
		io.ReadSeeker
		io.Closer
	}{bytes.NewReader(archive), io.NopCloser(nil)}
	return f, err
}
