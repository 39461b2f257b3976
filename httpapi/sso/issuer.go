// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sso

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"github.com/go-jose/go-jose/v4"
	"golang.org/x/sync/singleflight"
)

// go-oidc's RemoteKeySet keeps a withdrawn key until it meets an unknown one, and asks the issuer for every token that it cannot verify.
const (
	keysFresh   = 5 * time.Minute // then they are fetched again, so a withdrawn key stops working
	keysUsable  = 24 * time.Hour  // while the issuer is down
	refreshWait = 2 * time.Second // before a request falls back on the keys that it has
	retryPause  = 30 * time.Second
	fetchPause  = time.Second // between two fetches, which anybody can cause with an unknown key
)

// issuer holds what one issuer publishes.
type issuer struct {
	url  string
	http *http.Client

	known   atomic.Pointer[published] // nil = nothing yet
	tried   atomic.Int64              // Unix nanoseconds of the last fetch's start
	fetches singleflight.Group
}

// published is an issuer's description and its keys at one time.
type published struct {
	provider *oidc.Provider
	keys     oidc.StaticKeySet
	at       time.Time
	date     time.Time // by the issuer's clock; zero = not stated

	KeysURL     string   `json:"jwks_uri"`
	AuthMethods []string `json:"token_endpoint_auth_methods_supported"`
	PKCEMethods []string `json:"code_challenge_methods_supported"`
}

// current returns what the issuer publishes. It asks only when its copy is old, and uses that copy while the issuer is down.
func (i *issuer) current(ctx context.Context) (*published, error) {
	old := i.known.Load()
	if old == nil || time.Since(old.at) > keysUsable {
		return i.refresh(ctx)
	}
	if time.Since(old.at) < keysFresh || i.sinceTried() < retryPause {
		return old, nil
	}
	ctx, cancel := context.WithTimeout(ctx, refreshWait)
	defer cancel()
	if fresh, err := i.refresh(ctx); err == nil {
		return fresh, nil
	}
	return old, nil
}

func (i *issuer) sinceTried() time.Duration { return time.Since(time.Unix(0, i.tried.Load())) }

// refresh asks the issuer. Callers share one fetch.
func (i *issuer) refresh(ctx context.Context) (*published, error) {
	fetch := i.fetches.DoChan("", func() (any, error) {
		time.Sleep(min(fetchPause, fetchPause-i.sinceTried())) // the wall clock may have been set back
		i.tried.Store(time.Now().UnixNano())
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), Timeout)
		defer cancel()
		p, err := i.fetch(ctx)
		if err == nil {
			i.known.Store(p)
		}
		return p, err
	})
	select {
	case <-ctx.Done():
		return nil, unavailable(i.url, ctx.Err())
	case r := <-fetch:
		return r.Val.(*published), r.Err
	}
}

func (i *issuer) fetch(ctx context.Context) (*published, error) {
	provider, err := oidc.NewProvider(oidc.ClientContext(ctx, i.http), i.url)
	if other, ok := errors.AsType[*oidc.IssuerMismatchError](err); ok {
		if strings.Contains(other.Discovered, "{tenantid}") {
			return nil, fail(WrongIssuer, "The address %s serves all tenants of Entra ID. An admin must put the ID of the company's tenant in place of "+
				"\"common\" or \"organizations\" in the settings.", i.url)
		}
		return nil, fail(WrongIssuer, "The issuer at %s calls itself %q. An admin must name it exactly so in the settings.", i.url, shown(other.Discovered))
	}
	p := &published{provider: provider}
	if err == nil {
		err = provider.Claims(p)
	}
	if err == nil {
		err = i.fetchKeys(ctx, p)
	}
	if err != nil {
		return nil, unavailable(i.url, errors.New(shown(err.Error()))) // it may quote a whole page
	}
	return p, nil
}

func (i *issuer) fetchKeys(ctx context.Context, p *published) error {
	q, err := http.NewRequestWithContext(ctx, http.MethodGet, p.KeysURL, nil)
	if err != nil {
		return err
	}
	q.Header.Set("Cache-Control", "no-cache")
	r, err := i.http.Do(q)
	if err != nil {
		return err
	}
	defer r.Body.Close()
	p.at = time.Now()
	p.date, _ = http.ParseTime(r.Header.Get("Date"))
	var set struct{ Keys []json.RawMessage }
	if err := json.NewDecoder(r.Body).Decode(&set); err != nil || r.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: wanted a set of keys, found another answer with status %d", p.KeysURL, r.StatusCode)
	}
	for _, raw := range set.Keys {
		var key jose.JSONWebKey // one of an unknown type must not hide the others
		if key.UnmarshalJSON(raw) == nil && key.IsPublic() && key.Use != "enc" {
			p.keys.PublicKeys = append(p.keys.PublicKeys, key.Key)
		}
	}
	if len(p.keys.PublicKeys) == 0 {
		return fmt.Errorf("%s has no public key for signatures", p.KeysURL)
	}
	return nil
}
