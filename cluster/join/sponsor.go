// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package join

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"ferrite/cluster"
	"ferrite/cluster/certs"
	"ferrite/httpapi"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/fact"
)

const (
	maxTokens = 256
	// keepExpired is how long the log remembers an expired token, to explain a refusal.
	keepExpired = 24 * time.Hour
)

// entry is a token in the log. The record maps the digest of each secret to one.
type entry struct {
	Expires time.Time `json:"expires"`
	UsedBy  string    `json:"used_by,omitempty"`
	Gossip  string    `json:"gossip,omitempty"` // address of UsedBy

	// Creator is nil once the token is used. Release 0.5.0 writes none, and drops all when it changes the record.
	Creator *httpapi.JoinCreator `json:"creator,omitempty"`
}

func (e entry) origin() httpapi.JoinOrigin {
	const margin = time.Minute // for rounded times, and clocks that differ
	return httpapi.JoinOrigin{Creator: e.Creator, NotBefore: e.Expires.Add(-httpapi.MaxJoinTokenTTL - margin)}
}

// Sponsor is a member that creates join tokens and redeems them. It implements httpapi.Joins.
type Sponsor struct {
	Name     string
	Store    persistence.Store
	TLS      *tls.Config // of the API
	View     func() *cluster.View
	Keys     func() [][]byte          // cluster keys, the one in use first
	Settings func() map[string]string // those that the operator has set
	Policy   policy.Files

	PolicyNow func() policy.Files // follows reloads; nil = Policy applies
}

func refuse(kind node.Kind, format string, args ...any) error {
	return &node.Error{Op: "join", Kind: kind, Text: fmt.Sprintf(format, args...)}
}

// update changes the record by compare-and-set. It calls change again after a conflict.
func (s *Sponsor) update(ctx context.Context, change func(map[string]entry) error) error {
	if _, err := s.Store.ReadIndex(ctx); err != nil {
		return err
	}

	record := fact.One[map[string]entry]{Store: s.Store, Key: fact.JoinTokens.Key(), Strict: true}
	return record.Update(ctx, func(tokens *map[string]entry, _ bool) (bool, error) {
		if *tokens == nil {
			*tokens = map[string]entry{}
		}
		maps.DeleteFunc(*tokens, func(_ string, e entry) bool { return time.Since(e.Expires) > keepExpired })
		return true, change(*tokens)
	})
}

// CreateToken records a new token.
func (s *Sponsor) CreateToken(ctx context.Context, ttl time.Duration, creator httpapi.JoinCreator) (httpapi.JoinToken, error) {
	chain := certs.Shown(s.TLS).Certificate
	t := token{pin: digest(chain[len(chain)-1]), secret: rand.Text()}
	expires := time.Now().Add(ttl).UTC().Round(time.Second)
	err := s.update(ctx, func(tokens map[string]entry) error {
		if len(tokens) >= maxTokens {
			return refuse(node.Conflict, "There are %d recent join tokens, which is the limit: \"ferrite cluster token --revoke\" removes the unused ones.", len(tokens))
		}
		tokens[digest([]byte(t.secret))] = entry{Expires: expires, Creator: &creator}
		return nil
	})
	if err != nil {
		return httpapi.JoinToken{}, err
	}
	self, _ := s.View().Find(s.Name)
	return httpapi.JoinToken{Token: t.text(), URL: self.API, Expires: expires}, nil
}

// RevokeTokens removes the unused tokens that ends picks.
func (s *Sponsor) RevokeTokens(ctx context.Context, ends func(httpapi.JoinOrigin) bool) error {
	return s.update(ctx, func(tokens map[string]entry) error {
		maps.DeleteFunc(tokens, func(_ string, e entry) bool { return e.UsedBy == "" && ends(e.origin()) })
		return nil
	})
}

// Redeem spends a token and returns the newcomer's settings and files (A4).
func (s *Sponsor) Redeem(
	ctx context.Context, r httpapi.JoinRequest, check func(httpapi.JoinOrigin) error,
) (grant httpapi.JoinGrant, err error) {
	const another = `Create another with "ferrite cluster token".`
	id := digest([]byte(r.Secret))
	err = s.update(ctx, func(tokens map[string]entry) (err error) {
		e, known := tokens[id]
		switch {
		case !known:
			return refuse(node.Forbidden, "The join token is unknown or was revoked. %s", another)
		case e.UsedBy != "":
			return refuse(node.Forbidden, "The join token was already used by %s at %s. %s", e.UsedBy, e.Gossip, another)
		case time.Now().After(e.Expires):
			return refuse(node.Forbidden, "The join token expired at %s UTC. %s", e.Expires.Format(time.DateTime), another)
		}
		if err := check(e.origin()); err != nil {
			return err
		}

		if grant, err = s.grant(r, tokens); err != nil {
			return err
		}
		e.UsedBy, e.Gossip = r.Name, grant.Settings["gossip_listen"]
		e.Creator = nil
		tokens[id] = e
		return nil
	})
	if err != nil {
		return httpapi.JoinGrant{}, err
	}
	return grant, nil
}

func (s *Sponsor) grant(r httpapi.JoinRequest, tokens map[string]entry) (g httpapi.JoinGrant, err error) {
	host := Host{Name: r.Name, Address: r.Address}
	if err := host.check(); err != nil {
		return g, refuse(node.Invalid, "Invalid conductor: %v.", err)
	}
	view, settings := s.View(), s.Settings()
	self, _ := view.Find(s.Name)
	from, _, _ := net.SplitHostPort(self.Gossip)
	if g, err = inherit(settings, from, host); err != nil {
		return g, refuse(node.Conflict, "Conductor %s cannot read a file to pass on: %v.", s.Name, err)
	}
	passOnPolicy(&g, s.policyInForce())
	if r.GossipPort != "" {
		if _, err := strconv.ParseUint(r.GossipPort, 10, 16); err != nil {
			return g, refuse(node.Invalid, "Invalid gossip_port: wanted a number up to 65535.")
		}
		g.Settings["gossip_listen"] = net.JoinHostPort(host.Address, r.GossipPort)
	}
	gossip := g.Settings["gossip_listen"]
	peers := strings.Split(settings["join"], ",")
	for _, m := range view.Members {
		if m.Name == host.Name || m.Gossip == gossip {
			return g, refuse(node.Conflict, "%s at %s clashes with the running conductor %s at %s: choose another --name or --advertise-address. The token is still valid.", host.Name, gossip, m.Name, m.Gossip)
		}
		peers = append(peers, m.Gossip)
	}
	for _, e := range tokens { // hosts that join together must find each other even after the sponsor is gone
		peers = append(peers, e.Gossip)
	}
	peers = slices.DeleteFunc(peers, func(p string) bool { return p == "" || p == gossip })
	slices.Sort(peers)
	g.Settings["join"] = strings.Join(slices.Compact(peers), ",")
	g.Files["cluster_key_file"] = keyText(s.Keys())
	return g, nil
}
