// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"time"

	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/settings"
	"ferrite/internal/config"
	"ferrite/internal/netutil/failover"
	"ferrite/internal/text/jsonvalue"
	"ferrite/internal/text/textfile"
	"ferrite/node/inventory/wire"
)

// apiTarget is the API that doctor and support-bundle examine.
type apiTarget struct {
	*cmdutil.Access
	derived bool   // taken from the settings: the API of the local conductor
	version string // of this binary
	stale   string // of the last response: seconds without confirmation by a quorum; "" = fresh
}

const (
	doctorTimeout = 10 * time.Second // of one request
	doctorAnswer  = 8 << 20          // size limit of a response, in bytes
)

// chooseAPI picks the address to examine; "" = that of the settings. A list names a whole cluster, and the findings about another
// conductor would pass for those of this host's.
func chooseAPI(addresses []string, s *config.Config) string {
	if len(addresses) > 1 && s.Given("api_listen") && (s.IssuesAPICertificate() || slices.Contains(addresses, settings.OwnAPI(s))) {
		return ""
	}
	return firstListening(addresses)
}

// newAPITarget finds the API: --api, else where the settings say that this machine's conductor listens.
func newAPITarget(a *cmdutil.API, s *config.Config, version string) (t *apiTarget, err error) {
	one, where := *a, chooseAPI(cmdutil.Addresses(a.URL), s)
	one.URL, t = cmp.Or(where, settings.OwnAPI(s)), &apiTarget{derived: where == "", version: version}
	if t.Access, err = one.Resolve(); err != nil {
		return nil, err
	}
	t.HTTP.Timeout, t.Transport.Proxy, t.Transport.DisableKeepAlives = doctorTimeout, nil, true
	if trust := t.Transport.TLSClientConfig; t.derived && a.CAFile == "" {
		if s.IssuesAPICertificate() {
			trust.RootCAs, _ = textfile.Roots(s.String("tls_ca")) // a bad file is a finding of its own
		}
		if file := s.String("api_tls_cert"); file != "" {
			trust.InsecureSkipVerify = true // exactly the certificate of the file is trusted, whatever its names
			trust.VerifyConnection = func(c tls.ConnectionState) error { return sameCertificate(file, c.PeerCertificates) }
		}
	}
	return t, nil
}

// elsewhere reports whether the queried API differs from the one in the settings, which then describe another conductor.
func (e *examination) elsewhere() bool {
	if e.api.derived {
		return false
	}
	at, err := net.ResolveTCPAddr("tcp", hostPort(e.api.Base))
	own, port, perr := net.SplitHostPort(e.settings.String("api_listen"))
	if err != nil || perr != nil {
		return true
	}
	if ip := net.ParseIP(own); own != "" && (ip == nil || !ip.IsUnspecified()) {
		here, err := net.ResolveTCPAddr("tcp", net.JoinHostPort(own, port))
		return err != nil || !here.IP.Equal(at.IP) || here.Port != at.Port
	}
	addresses, _ := net.InterfaceAddrs() // on error, the API counts as remote
	ours := at.IP.IsLoopback() || slices.ContainsFunc(addresses, func(a net.Addr) bool {
		n, ok := a.(*net.IPNet)
		return ok && n.IP.Equal(at.IP)
	})
	return !ours || port != strconv.Itoa(at.Port)
}

// sameCertificate checks that the server presented the certificate in file.
func sameCertificate(file string, shown []*x509.Certificate) error {
	own, err := textfile.Certificates(file)
	if err != nil {
		return err
	}
	if len(shown) == 0 || !own[0].Equal(shown[0]) {
		return fmt.Errorf("the certificate shown is not that of %s", file)
	}
	return nil
}

// get requests a path and accepts stale data. It returns an error only if there is no response.
func (t *apiTarget) get(ctx context.Context, path string) (status int, body []byte, err error) {
	r, err := t.Get(ctx, path, map[string]string{
		"User-Agent": "ferrite-doctor/" + t.version, "X-OpenStack-Ironic-API-Version": wire.VersionString(wire.MaxMinor), cmdutil.HeaderStale: "1",
	})
	if err != nil {
		if u, ok := errors.AsType[*url.Error](err); ok {
			err = u.Err // the caller prints the address
		}
		return 0, nil, err
	}
	defer r.Body.Close()
	t.stale = r.Header.Get(cmdutil.HeaderStale)
	body, err = io.ReadAll(io.LimitReader(r.Body, doctorAnswer))
	return r.StatusCode, body, err
}

// json requests a path and decodes the response into out. Any status but 200 is an error.
func (t *apiTarget) json(ctx context.Context, path string, out any) (status int, err error) {
	status, body, err := t.get(ctx, path)
	if err == nil && status != http.StatusOK {
		err = fmt.Errorf("GET %s is answered with %d %s", path, status, http.StatusText(status))
	}
	if err == nil {
		err = jsonvalue.Decode(body, out)
	}
	return status, err
}

// fleetSummary is the answer of GET /v1/x/summary, as far as it is used here.
type fleetSummary struct {
	Conductor   string          `json:"conductor"`
	Nodes       int             `json:"nodes"`
	Power       map[string]int  `json:"power_state"`
	Provision   map[string]int  `json:"provision_state"`
	Maintenance map[string]int  `json:"maintenance"`
	Faults      []troubledNode  `json:"faults"`
	Quarantined int             `json:"quarantined"`
	Quarantine  []troubledNode  `json:"quarantine"`
	Operations  int             `json:"operations"`
	Oldest      *oldOperation   `json:"oldest_operation"`
	Classes     []nodeClass     `json:"classes"`
	raw         json.RawMessage // as received

	FirmwareWork  int            `json:"firmware_work"`
	FirmwareNodes []troubledNode `json:"firmware_nodes"`
}

type troubledNode struct {
	Node string `json:"node_uuid"`
	Name string `json:"node_name"`
	Why  string `json:"why"`
}

type oldOperation struct {
	Node  string     `json:"node_uuid"`
	Name  string     `json:"node_name"`
	Verb  string     `json:"verb"`
	Since *time.Time `json:"since"`
}

type nodeClass struct {
	Driver  string         `json:"driver"`
	Vendor  string         `json:"vendor"`
	Nodes   int            `json:"nodes"`
	Power   map[string]int `json:"power_state"`
	Failing int            `json:"failing"`
	GivenUp int            `json:"given_up"`
	Refused int            `json:"login_refused"`
	Suites  map[string]int `json:"cipher_suites"`
	Sample  *troubledNode  `json:"sample"`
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
		if c, err := net.DialTimeout("tcp", hostPort(u), failover.ConnectTimeout); err == nil {
			_ = c.Close()
			return address
		}
	}
	return addresses[0]
}

// hostPort returns the TCP address of an http or https URL.
func hostPort(u *url.URL) string {
	return net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), map[string]string{"https": "443"}[u.Scheme], "80"))
}
