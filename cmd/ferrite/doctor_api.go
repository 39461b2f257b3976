// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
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
	"os"
	"slices"
	"strconv"
	"time"

	"ferrite/httpapi/wire"
	"ferrite/internal/config"
	"ferrite/internal/textfile"
)

// apiTarget is the raw API client of doctor and support-bundle: it takes any path and accepts any status.
type apiTarget struct {
	base           *url.URL
	derived        bool // taken from the settings: the API of the local conductor
	http           *http.Client
	user, password string
	stale          string // of the last response: seconds without confirmation by a quorum; "" = fresh
}

const (
	doctorTimeout = 10 * time.Second // of one request
	doctorAnswer  = 8 << 20          // size limit of a response, in bytes
)

// headerStale allows a stale read in a request, and marks a stale response (docs/CLUSTER.md).
const headerStale = "Ferrite-Stale"

// chooseAPI picks the address to examine; "" = that of the settings. A list names a whole cluster, and the findings about another
// conductor would pass for those of this host's.
func chooseAPI(addresses []string, s *config.Config) string {
	if len(addresses) > 1 && s.Given("api_listen") && (s.IssuesAPICertificate() || slices.Contains(addresses, ownAPI(s))) {
		return ""
	}
	return firstListening(addresses)
}

// newAPITarget finds the API: --api, else where the settings say that this machine's conductor listens.
func newAPITarget(a *apiFlags, s *config.Config) (*apiTarget, error) {
	t := &apiTarget{user: a.user, password: os.Getenv("FERRITE_API_PASSWORD")}
	trust := &tls.Config{MinVersion: tls.VersionTLS12}
	where := chooseAPI(apiAddresses(a.url), s)
	if where == "" {
		where, t.derived = ownAPI(s), true
		if s.IssuesAPICertificate() {
			trust.RootCAs, _ = textfile.Roots(s.String("tls_ca")) // a bad file is a finding of its own
		}
		if file := s.String("api_tls_cert"); file != "" && a.ca == "" {
			trust.InsecureSkipVerify = true //nolint:gosec // exactly the certificate of the file is trusted, whatever its names
			trust.VerifyConnection = func(c tls.ConnectionState) error { return sameCertificate(file, c.PeerCertificates) }
		}
	}
	u, err := url.Parse(where)
	if err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
		return nil, usageError{fmt.Errorf("--api is %q: wanted http://host:port or https://host:port", withoutPassword(where))}
	}
	if u.User != nil {
		t.user = u.User.Username()
		t.password, _ = u.User.Password()
		u.User = nil
	}
	t.base = u
	if a.passwordFile != "" {
		if t.password, err = textfile.ReadPassword(a.passwordFile); err != nil {
			return nil, usageError{fmt.Errorf("--password-file: %w", err)}
		}
	}
	if a.ca != "" {
		if trust.RootCAs, err = textfile.Roots(a.ca); err != nil {
			return nil, usageError{fmt.Errorf("--ca-file: %w", err)}
		}
	}
	t.http = &http.Client{Timeout: doctorTimeout, Transport: &http.Transport{TLSClientConfig: trust, DisableKeepAlives: true}}
	return t, nil
}

// ownAPI is the address of the API that the settings describe, as seen from this machine.
func ownAPI(s *config.Config) string {
	scheme := "http://"
	if s.HTTPS() {
		scheme = "https://"
	}
	host, port, err := net.SplitHostPort(s.String("api_listen"))
	if err != nil {
		return scheme + s.String("api_listen")
	}
	if ip := net.ParseIP(host); host == "" || ip != nil && ip.IsUnspecified() {
		host = "127.0.0.1"
	}
	return scheme + net.JoinHostPort(host, port)
}

// elsewhere reports whether the queried API differs from the one in the settings, which then describe another conductor.
func (e *examination) elsewhere() bool {
	if e.api.derived {
		return false
	}
	at, err := net.ResolveTCPAddr("tcp", e.api.hostPort())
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

// hostPort returns the API's host:port.
func (t *apiTarget) hostPort() string {
	port := t.base.Port()
	if port == "" {
		port = map[string]string{"http": "80", "https": "443"}[t.base.Scheme]
	}
	return net.JoinHostPort(t.base.Hostname(), port)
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
	q, err := http.NewRequestWithContext(ctx, http.MethodGet, t.base.String()+path, nil)
	if err != nil {
		return 0, nil, err
	}
	q.Header.Set("User-Agent", "ferrite-doctor/"+version)
	q.Header.Set("X-OpenStack-Ironic-API-Version", wire.VersionString(wire.MaxMinor))
	q.Header.Set(headerStale, "1")
	if token := apiToken(); token != "" {
		q.Header.Set("X-Auth-Token", token)
	}
	if t.user != "" {
		q.SetBasicAuth(t.user, t.password)
	}
	r, err := t.http.Do(q)
	if err != nil {
		var u *url.Error
		if errors.As(err, &u) {
			err = u.Err // the caller prints the address
		}
		return 0, nil, err
	}
	defer r.Body.Close()
	t.stale = r.Header.Get(headerStale)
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
		err = json.Unmarshal(body, out)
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
