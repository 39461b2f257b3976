// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package registry

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"golang.org/x/sync/singleflight"
	"oras.land/oras-go/v2/registry"
	"oras.land/oras-go/v2/registry/remote/auth"
	"oras.land/oras-go/v2/registry/remote/credentials"
	"oras.land/oras-go/v2/registry/remote/errcode"

	"ferrite/deploy/imageserver"
	"ferrite/internal/netutil/httprange"
	"ferrite/internal/netutil/trust"
	"ferrite/internal/netutil/urlhosts"
)

// Config holds the settings of a Client.
type Config struct {
	VerifyCA   string `setting:"oci.verify_ca"`                         // "" = that of other servers
	PlainHTTP  bool   `setting:"oci.permit_fallback_to_http_transport"` // for a registry that answers TLS with plain HTTP
	LoginsFile string `setting:"oci.authentication_config"`             // a Docker config.json, read for each call

	// ProjectHosts are the hosts that a registry among them may lead to.
	ProjectHosts []string `setting:"project_url_hosts"`
}

// Client reads from registries.
type Client struct {
	cfg       Config
	servers   *imageserver.Servers
	transport *trust.Transport
	lookups   singleflight.Group
}

// New makes a Client. servers may be nil.
func New(cfg Config, servers *imageserver.Servers) (_ *Client, err error) {
	t := &http.Transport{Proxy: http.ProxyFromEnvironment, DisableCompression: true, IdleConnTimeout: time.Minute}
	if cfg.VerifyCA == "" {
		servers.Transport(t)
	} else if t.TLSClientConfig, err = imageserver.Trust("oci.verify_ca", cfg.VerifyCA); err != nil {
		return nil, err
	}
	servers.Limit(t)
	return &Client{cfg: cfg, servers: servers, transport: trust.Follow(t, servers.Authorities(cfg.VerifyCA))}, nil
}

// Close closes the idle connections.
func (c *Client) Close() { c.transport.CloseIdleConnections() }

// Ref names an image, and the pull secret to read it with; "" = the site's login for that registry, or none.
type Ref struct{ URL, Secret string }

const scheme = "oci://"

// Names reports whether a text is meant as the URL of an image in a registry.
func Names(text string) bool {
	return len(text) >= len(scheme) && strings.EqualFold(text[:len(scheme)], scheme)
}

func parse(text string) (registry.Reference, error) {
	if Names(text) {
		if ref, err := registry.ParseReference(text[len(scheme):]); err == nil {
			return ref, nil
		}
	}
	return registry.Reference{}, errors.New("wanted a URL like oci://registry.example/os/disk:9 or oci://registry.example/os/disk@sha256:DIGEST, " +
		"with the name in lower case and any login in image_pull_secret")
}

// Repository returns the registry and the name in a URL, without a tag or a digest.
func Repository(text string) (string, error) {
	ref, err := parse(text)
	return ref.Registry + "/" + ref.Repository, err
}

// credential reads a pull secret: USER:PASSWORD, its base64, or a token, which is sent as the password of no user, as Ironic does.
func credential(secret string) auth.Credential {
	secret = strings.TrimRight(secret, "\r\n")
	if plain, err := base64.StdEncoding.DecodeString(secret); err == nil && isLogin(strings.TrimRight(string(plain), "\r\n")) {
		secret = strings.TrimRight(string(plain), "\r\n")
	}
	if user, password, ok := strings.Cut(secret, ":"); ok {
		return auth.Credential{Username: user, Password: password}
	}
	return auth.Credential{Password: secret}
}

func isLogin(text string) bool {
	user, _, ok := strings.Cut(text, ":")
	return ok && utf8.ValidString(text) && !strings.ContainsFunc(user, unicode.IsControl)
}

// session is the access to one repository with one login.
type session struct {
	client *Client
	ref    registry.Reference
	login  auth.Credential
	tokens auth.Cache
	hosts  urlhosts.List // that its requests may go to
	scheme string
}

func (c *Client) session(ctx context.Context, r Ref) (*session, error) {
	ref, err := parse(r.URL)
	if err != nil {
		return nil, err
	}
	s := &session{client: c, ref: ref, login: credential(r.Secret), tokens: auth.NewCache(), scheme: "https", hosts: urlhosts.List{"*"}}
	if hosts := urlhosts.List(c.cfg.ProjectHosts); hosts.Check(r.URL) == nil { // otherwise an operator has named it
		s.hosts = hosts
	}
	if s.login != auth.EmptyCredential || c.cfg.LoginsFile == "" {
		return s, nil
	}
	file, err := credentials.NewFileStore(c.cfg.LoginsFile)
	for _, name := range []string{ref.Registry, credentials.ServerAddressFromRegistry(ref.Registry)} {
		if err == nil && s.login == auth.EmptyCredential {
			s.login, err = file.Get(ctx, name)
		}
	}
	if err != nil { // the library's error may quote the login
		return nil, errors.New("the file of oci.authentication_config cannot be read: wanted a Docker config.json with the base64 of USER:PASSWORD in each auth")
	}
	return s, nil
}

// RoundTrip sees every request, also those for tokens and after redirects. A registry that does not get the site's login cannot have it
// sent to a token service that does, and so obtain a token.
func (s *session) RoundTrip(req *http.Request) (*http.Response, error) {
	if err := s.hosts.Check(req.URL.String()); err != nil {
		return nil, err
	}
	if servers := s.client.servers; s.login == auth.EmptyCredential && servers.LogsIn(s.scheme+"://"+s.ref.Host()) {
		return servers.LoggingIn(s.client.transport).RoundTrip(req)
	}
	return s.client.transport.RoundTrip(req)
}

// get requests a manifest or a blob, and returns an answer with a status of 2xx or 416.
func (s *session) get(ctx context.Context, path string, header http.Header) (*http.Response, error) {
	ctx = auth.AppendRepositoryScope(ctx, s.ref, auth.ActionPull)
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, s.scheme+"://"+s.ref.Host()+"/v2/"+s.ref.Repository+"/"+path, nil)
	if err != nil {
		return nil, err
	}
	maps.Copy(req.Header, header)
	client := &auth.Client{
		Client: &http.Client{Transport: s, CheckRedirect: s.hosts.CheckRedirect}, Header: http.Header{"User-Agent": {"ferrite"}},
		Credential: auth.StaticCredential(s.ref.Host(), s.login), Cache: s.tokens,
	}
	res, err := httprange.Do(client.Do, req)
	switch {
	case errors.Is(err, http.ErrSchemeMismatch) && s.client.cfg.PlainHTTP && s.scheme == "https":
		s.scheme = "http"
		return s.get(ctx, path, header)
	case err != nil:
		return nil, s.explain(err)
	case res.StatusCode < http.StatusMultipleChoices, res.StatusCode == http.StatusRequestedRangeNotSatisfiable:
		return res, nil
	}
	_ = res.Body.Close()
	return nil, s.refusal(res.StatusCode)
}

// temporary marks an error that another attempt may not have.
type temporary struct{ error }

func (t temporary) Unwrap() error { return t.error }

// ErrUnreachable says that a registry has given no answer. Machines may have a route to it, or trust its certificate, all the same.
var ErrUnreachable = errors.New("the conductor cannot reach its registry")

// Temporary reports whether another attempt may succeed.
func Temporary(err error) bool { return errors.As(err, &temporary{}) }

func (s *session) explain(err error) error {
	if answer, ok := errors.AsType[*errcode.ErrorResponse](err); ok {
		return s.refusal(answer.StatusCode)
	}
	failed, sent := errors.AsType[*url.Error](err) // its text has the URL, which may be a signed one
	switch {
	case errors.Is(err, auth.ErrBasicCredentialNotFound):
		return s.refusal(http.StatusUnauthorized)
	case errors.Is(err, http.ErrSchemeMismatch):
		return fmt.Errorf("%w, which does not speak TLS: give it a certificate, or set oci.permit_fallback_to_http_transport", ErrUnreachable)
	case !sent:
		return fmt.Errorf("the login at its registry has failed: %.300s", cmp.Or(errors.Unwrap(err), err).Error())
	case errors.Is(err, urlhosts.ErrNotListed):
		return fmt.Errorf("its registry leads to another server: %w", failed.Err)
	}
	return temporary{fmt.Errorf("%w: %s", ErrUnreachable, failed.Err.Error())} // the text alone: a stalled call wraps context.Canceled
}

func (s *session) refusal(status int) error {
	said := fmt.Errorf("its registry says %d %s", status, http.StatusText(status))
	switch denied := status == http.StatusUnauthorized || status == http.StatusForbidden; {
	case denied && s.login == auth.EmptyCredential:
		return fmt.Errorf("%w: check the name, or set image_pull_secret to USER:PASSWORD", said)
	case denied:
		return fmt.Errorf("%w: check the name and the login, which is image_pull_secret if that is set", said)
	case status == http.StatusNotFound:
		return fmt.Errorf("%w: check the name and the tag or digest", said)
	case status >= http.StatusInternalServerError, status == http.StatusTooManyRequests, status == http.StatusRequestTimeout:
		return temporary{said}
	}
	return said
}

// Open requests a layer by the digest that Resolve has returned. header may ask for a range, so the status is 2xx or 416.
func (c *Client) Open(ctx context.Context, r Ref, layer string, header http.Header) (*http.Response, error) {
	s, err := c.session(ctx, r)
	if err != nil {
		return nil, err
	}
	return s.get(ctx, "blobs/"+layer, header)
}
