// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cmdutil

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"ferrite/client"
	"ferrite/httpapi/tokentext"
	"ferrite/internal/netutil/failover"
	"ferrite/internal/text/textfile"
)

// DefaultAPI is the address of a conductor with default settings on this machine.
const DefaultAPI = "http://127.0.0.1:6385"

// nextAddress finds the start of a further URL. A comma alone is no separator, because a password may contain one.
var nextAddress = regexp.MustCompile(`[,\s]+(https?://)`)

// Addresses splits the value of --api. It returns at least one element.
func Addresses(list string) []string {
	return strings.Split(nextAddress.ReplaceAllString(strings.Trim(list, ", \t\r\n"), "\x00$1"), "\x00")
}

// BindAPI adds the flags that say where the API is.
func BindAPI(c *cobra.Command, a *API) {
	a.Bind(c.Flags())
	c.Long += EnvironmentHelp
}

// WithoutPassword hides the password of a URL, or the token in the URL of a NATS server.
func WithoutPassword(v string) string {
	if !strings.Contains(v, "@") {
		return v
	}
	parts := strings.Split(nextAddress.ReplaceAllString(v, ",$1"), ",")
	for i, p := range parts {
		if u, err := url.Parse(p); err == nil && u.User != nil {
			parts[i] = redacted(u)
		}
	}
	return strings.Join(parts, ",")
}

// natsSchemes are those in which a user without a password is a token.
var natsSchemes = []string{"nats", "tls", "ws", "wss"}

func redacted(u *url.URL) string {
	_, hasPassword := u.User.Password()
	if !hasPassword && slices.Contains(natsSchemes, u.Scheme) {
		u.User = url.User("xxxxx")
	}
	return u.Redacted()
}

// HeaderStale allows a stale read in a request, and marks a stale response (docs/guides/CLUSTER.md).
const HeaderStale = "Ferrite-Stale"

// EnvironmentHelp ends the help of commands that ask the API.
const EnvironmentHelp = `

Environment:
  FERRITE_API           API URL, like --api (default: from /etc/ferrite/ferrite.yaml)
  FERRITE_API_USER      user for http_basic, like --user
  FERRITE_API_PASSWORD  that user's password, like --password-file
  FERRITE_API_TOKEN     API token from "ferrite token create", or a token of Keystone or of the company's issuer
  FERRITE_API_CA        certificate authority for https, like --ca-file`

// API holds the API's address and the credentials.
type API struct {
	URL, User, PasswordFile, CAFile string
	version                         string // for the user agent
}

// Bind adds the flags.
func (a *API) Bind(f *pflag.FlagSet) {
	f.StringVar(&a.URL, "api", cmp.Or(os.Getenv("FERRITE_API"), DefaultAPI), "API URL, or several separated by commas")
	f.StringVar(&a.User, "user", os.Getenv("FERRITE_API_USER"), "user for http_basic")
	f.StringVar(&a.PasswordFile, "password-file", "", "file that holds its password")
	f.StringVar(&a.CAFile, "ca-file", os.Getenv("FERRITE_API_CA"), "PEM file of the certificate authorities to trust instead of the system's")
}

// Access is the resolved API address with its credentials.
type Access struct {
	Base      *url.URL // without user and password
	Password  string
	HTTP      *http.Client    // the client of Get
	Transport *http.Transport // the transport of that client, which may be adjusted before the first request

	fallbacks   []string
	user, agent string
	token       string // "" = none
}

// Resolve reads the flags, the environment and the files that they name.
func (a *API) Resolve() (*Access, error) {
	addresses := Addresses(a.URL)
	u, err := url.Parse(addresses[0])
	if err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
		return nil, Usagef("--api is %q: wanted http://host:port or https://host:port", WithoutPassword(a.URL))
	}
	hosts, err := failover.Hosts(addresses)
	if err != nil {
		return nil, Usagef("--api: %w", err)
	}
	w := &Access{Base: u, Password: os.Getenv("FERRITE_API_PASSWORD"), fallbacks: addresses[1:], user: a.User, agent: "ferrite-node/" + a.version}
	w.Transport = &http.Transport{Proxy: http.ProxyFromEnvironment, TLSClientConfig: &tls.Config{MinVersion: tls.VersionTLS12}}
	w.HTTP = &http.Client{Timeout: time.Minute, Transport: failover.New(w.Transport, hosts)}
	if u.User != nil {
		w.user = u.User.Username()
		w.Password, _ = u.User.Password()
		u.User = nil
	}
	if a.PasswordFile != "" {
		if w.Password, err = textfile.ReadPassword(a.PasswordFile); err != nil {
			return nil, Usagef("--password-file: %w", err)
		}
		if strings.TrimSpace(w.Password) != w.Password {
			fmt.Fprintf(os.Stderr, "ferrite: the password in %s begins or ends with a blank, which counts as part of it\n", a.PasswordFile)
		}
	}
	if err := w.chooseLogin(); err != nil {
		return nil, err
	}
	if a.CAFile != "" {
		if w.Transport.TLSClientConfig.RootCAs, err = textfile.Roots(a.CAFile); err != nil {
			return nil, Usagef("--ca-file: %w", err)
		}
	}
	return w, nil
}

// chooseLogin decides among a token, a password and the session of "ferrite login".
func (a *Access) chooseLogin() error {
	if _, isSet := os.LookupEnv("FERRITE_API_TOKEN"); isSet && Token() == "" { // a script that could not read its token must not get other rights
		return Usagef("FERRITE_API_TOKEN is empty: give it a token, or unset it to use your password or session")
	}

	switch a.token = Token(); {
	case tokentext.HasPrefix(a.token), strings.HasPrefix(a.token, tokentext.SessionPrefix):
		a.user, a.Password = "", "" // the request must not get the rights of the password
	case a.token == "" && a.user == "":
		a.token = savedLogin(a.Base)
	}
	return nil
}

// Client returns an API client configured by flags and environment.
func (a *API) Client(more ...client.Option) (*client.Client, error) {
	w, err := a.Resolve()
	if err != nil {
		return nil, err
	}
	return w.Client(more...), nil
}

// Client returns an API client with these credentials.
func (a *Access) Client(more ...client.Option) *client.Client {
	opts := []client.Option{
		client.WithUserAgent(a.agent), client.WithPoll(500 * time.Millisecond), client.WithStale(warnStale(os.Stderr)),
		client.WithToken(a.token), client.WithBasicAuth(a.user, a.Password), client.WithFallback(a.fallbacks...),
		client.WithHTTPClient(a.forManyNodes()), client.WithListDecoder(listDecoder.Decode),
	}
	return client.New(a.Base.String(), append(opts, more...)...)
}

// maxConnections is more than any default window, and less than a conductor takes from one address.
const maxConnections = 1500

// forManyNodes returns an HTTP client that keeps its connections, and in which further requests wait for one.
func (a *Access) forManyNodes() *http.Client {
	const connectTimeout = 10 * time.Second
	transport := &http.Transport{
		Proxy:               http.ProxyFromEnvironment,
		DialContext:         (&net.Dialer{Timeout: connectTimeout}).DialContext,
		TLSClientConfig:     &tls.Config{RootCAs: a.Transport.TLSClientConfig.RootCAs, MinVersion: tls.VersionTLS12},
		TLSHandshakeTimeout: connectTimeout,
		MaxConnsPerHost:     maxConnections,
		MaxIdleConnsPerHost: maxConnections,
		IdleConnTimeout:     90 * time.Second,
	}
	return &http.Client{Transport: transport, Timeout: 100 * time.Second} // a conductor answers within 90 s
}

// Get requests a path with these credentials, for callers that need the status, the headers or a body that is no JSON document.
func (a *Access) Get(ctx context.Context, path string, header map[string]string) (*http.Response, error) {
	q, err := http.NewRequestWithContext(ctx, http.MethodGet, rootOf(a.Base)+path, nil)
	if err != nil {
		return nil, err
	}
	q.Header.Set("User-Agent", a.agent)
	for name, value := range header {
		q.Header.Set(name, value)
	}
	if a.token != "" {
		q.Header.Set("X-Auth-Token", a.token)
	}
	if a.user != "" {
		q.SetBasicAuth(a.user, a.Password)
	}
	return a.HTTP.Do(q)
}

// rootOf returns the address of an API without its version and its login.
func rootOf(u *url.URL) string {
	root := url.URL{Scheme: u.Scheme, Host: u.Host, Path: strings.TrimSuffix(strings.TrimRight(u.Path, "/"), "/v1")}
	return root.String()
}

// Token is the token in the environment, "" = none.
func Token() string { return strings.TrimSpace(os.Getenv("FERRITE_API_TOKEN")) }

// warnStale returns a callback that warns on w, once, that a response is stale (R4).
func warnStale(w io.Writer) func(time.Duration) {
	var once sync.Once
	return func(since time.Duration) {
		once.Do(func() {
			fmt.Fprintf(w, "ferrite: this is what was known %s ago: the log has no leader, so it cannot be confirmed and nothing can be changed; see \"ferrite cluster members\"\n", since)
		})
	}
}

// Run returns the RunE of a command that needs a client for as long as it runs.
func (a *API) Run(run func(c *cobra.Command, api *client.Client, args []string) error, more ...client.Option) func(*cobra.Command, []string) error {
	return func(c *cobra.Command, args []string) error {
		api, err := a.Client(more...)
		if err != nil {
			return err
		}
		defer api.Close()
		return ForPeople(c.Context(), api, run(c, api, args))
	}
}
