// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sso

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"time"
)

// Description is what an issuer says about itself.
type Description struct {
	Keys        int
	StatesTime  bool
	Ahead       time.Duration // its clock against this host's, to a second
	DeviceFlow  bool
	RefusesS256 bool // it lists its methods of PKCE, and S256 is not among them
}

// Describe asks an issuer for its description and its keys.
func (c *Client) Describe(ctx context.Context, url string) (Description, error) {
	ctx, cancel := c.bounded(ctx)
	defer cancel()
	p, err := c.issuerNamed(url, []string{url}).current(ctx)
	if err != nil {
		return Description{}, err
	}
	return Description{
		Keys: len(p.keys.PublicKeys), StatesTime: !p.date.IsZero(), Ahead: p.date.Sub(p.at.Truncate(time.Second)),
		DeviceFlow:  p.provider.Endpoint().DeviceAuthURL != "",
		RefusesS256: len(p.PKCEMethods) > 0 && !slices.Contains(p.PKCEMethods, "S256"),
	}, nil
}

// Verdict is what a probe has found out.
type Verdict int

// The verdicts.
const (
	Unclear Verdict = iota
	Accepted
	Refused
)

// ProbeRedirect asks for a sign-in without any page. An issuer sends the browser back with an error if it knows the address, and must
// not do so otherwise.
func (c *Client) ProbeRedirect(ctx context.Context, redirect string) (Verdict, error) {
	ctx, cancel := c.bounded(ctx)
	defer cancel()
	address, _, err := c.Start(ctx, redirect)
	if err != nil {
		return Unclear, err
	}
	q, err := http.NewRequestWithContext(ctx, http.MethodGet, address+"&prompt=none", nil)
	if err != nil {
		return Unclear, unavailable(c.Issuer, err)
	}
	r, err := c.http.Transport.RoundTrip(q)
	if err != nil {
		return Unclear, unavailable(c.Issuer, err)
	}
	defer r.Body.Close()
	switch {
	case strings.HasPrefix(r.Header.Get("Location"), redirect):
		return Accepted, nil
	case r.StatusCode == http.StatusBadRequest:
		return Refused, nil
	default:
		return Unclear, nil
	}
}

// ProbeClient offers the issuer a code that it has never given out. It refuses a wrong secret with another error than a wrong code.
func (c *Client) ProbeClient(ctx context.Context, redirect string) Verdict {
	_, a, err := c.Start(ctx, redirect)
	if err == nil {
		_, err = c.Finish(ctx, a, Answer{State: a.State, Code: "ferrite-doctor"})
	}
	switch CauseOf(err) {
	case Denied:
		return Accepted
	case WrongClient:
		return Refused
	default:
		return Unclear
	}
}

// IgnoresDeviceSecret reports whether the issuer begins a device flow for the main client without that client's secret. Dex does, and
// refuses the approval later, because it looks for the secret only in the form. Ferrite does not send it there: Dex would pass it on to
// the browser of anybody who begins a sign-in.
func (c *Client) IgnoresDeviceSecret(ctx context.Context) bool {
	if c.DeviceClientID != "" || c.ClientSecret == "" {
		return false
	}
	ctx, cancel := c.bounded(ctx)
	defer cancel()
	cfg, _, err := c.oauth(ctx, c.ClientID, "")
	if err == nil {
		_, err = cfg.DeviceAuth(ctx)
	}
	return err == nil
}
