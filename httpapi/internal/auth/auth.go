// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"fmt"
	"net/http"
	"net/netip"
	"strings"
	"time"

	"github.com/valyala/fasthttp"

	"ferrite/httpapi/internal/auth/signouts"
	"ferrite/httpapi/internal/auth/userfiles"
	"ferrite/httpapi/policy"
	"ferrite/internal/openstack/keystone"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

// Credentials are what a request presents.
type Credentials struct {
	Header *fasthttp.RequestHeader // valid only during the call
	From   netip.Addr
	Path   []byte // as it was sent, without the query
	Query  *fasthttp.Args
}

// Caller is an authenticated sender.
type Caller struct {
	Principal policy.Principal
	User      string // "" = the method has no users
	UserID    string // "" = the name is unique by itself
	Project   string // that the credentials are scoped to, for the audit log; an elevated Principal has none
	Private   bool   // shared caches do not know these credentials, and must be told not to store the answer
	Fresh     bool   // the check has confirmed the replica (R1), so the request need not do that again

	Via     Identity
	Expires time.Time // of the credentials; zero = they do not expire

	Session *signouts.Stamp // nil = the credentials are no session

	Token string               // from Keystone, "" = none; it must not be stored or logged
	Rules keystone.AccessRules // the calls that this token is limited to
	Facts *policy.Token        // of this token, for policy files
}

// Identity names an API token or the person of an issuer, so that its rights can be looked up later. It holds no secret, and jobs store
// it. It is zero for other callers.
type Identity struct {
	Token   string `json:",omitzero"` // the name of an API token
	TokenID string `json:",omitzero"`
	Creator string `json:",omitzero"` // the user who created that token

	Person  *policy.Person `json:",omitzero"`
	Project string         `json:",omitzero"` // in which that person acts; "" = the system scope
}

// IsZero reports whether the caller is neither an API token nor a person.
func (id Identity) IsZero() bool { return id.Token == "" && id.Person == nil }

// IsProgram reports whether the caller has an API token or a token of an issuer. Such a caller gets no other credentials, which would outlive it.
func (id Identity) IsProgram() bool {
	return id.Token != "" || id.Person != nil && id.Person.SignedIn.IsZero()
}

// Method authenticates requests. Its errors are *wire.Refusal.
type Method interface {
	Authenticate(Credentials) (Caller, error)
}

// Sessions gives browsers a cookie for their password.
type Sessions interface {
	// Open returns the Set-Cookie header that begins a session for the caller of an authenticated request.
	Open(h *fasthttp.RequestHeader, c Caller, overTLS bool) (setCookie string, err error)
	// End returns the Set-Cookie header that removes a request's session, and its user and stamp if the session is genuine.
	End(h *fasthttp.RequestHeader, overTLS bool) (setCookie, user string, stamp signouts.Stamp)
}

// Strategy is one value of the setting auth_strategy.
type Strategy struct {
	Method
	Name       string
	Required   bool     // callers must identify themselves
	RoleSource string   // names where a caller's roles come from, in "ferrite policy explain"
	Sessions   Sessions // nil = there is no sign-in

	SignOuts  *signouts.Registry // nil = sessions cannot be ended
	APITokens *APITokens         // nil = the strategy has none
	Company   *Company           // nil = there is no company sign-in; its exported methods then refuse

	UserFiles *userfiles.Registry // nil without APITokens

	// Lookup returns a user's present roles without credentials, or false and no roles. It is nil if the conductor has no list of users.
	Lookup func(user string) (policy.Principal, bool)
	// Unknown explains why another user's roles were not found. It returns nil if all users have the same roles.
	Unknown func(user string) error
	// Close releases the method's connections; it may be nil.
	Close func()

	challenge string                             // the value of WWW-Authenticate
	explicit  func(*fasthttp.RequestHeader) bool // reports whether a request has credentials that no browser adds by itself
	hosts     []string                           // the names by which browsers may reach an API without users
}

// Present returns the rights that an identity has now, and says where they come from.
func (s *Strategy) Present(id Identity) (who policy.Principal, source string) {
	if id.Person == nil {
		return s.APITokens.present(id).Principal, "the API token, within the rights of its creator"
	}
	return id.scope().Within(s.Company.standingOf(id.Person, kindOf(id.Person)).rights(id.Project)), "oidc.roles_file"
}

// scope returns the highest role in the scope of a person's credential.
func (id Identity) scope() policy.Principal {
	return policy.Principal{Role: policy.Admin, System: id.Project == "", Project: id.Project}
}

// OfPerson reports whether an identity's rights come from an issuer, and not from htpasswd_file.
func (id Identity) OfPerson() bool {
	return id.Person != nil || strings.HasPrefix(id.Creator, personPrefix)
}

// LacksRules reports whether an identity's rights depend on an oidc.roles_file that cannot be used now, as while somebody edits it.
func (s *Strategy) LacksRules(id Identity) bool {
	return id.OfPerson() && s.Company != nil && len(s.Company.grants.get().List) == 0
}

var errLostRights = &wire.Refusal{Status: http.StatusForbidden, Text: "The caller has lost rights since this connection began: connect again."}

// Ended returns the refusal of a session that has ended by the local replica, or nil. session may be nil.
func (s *Strategy) Ended(session *signouts.Stamp) *wire.Refusal {
	if session == nil {
		return nil
	}
	if cause := s.SignOuts.Check(*session); cause != nil {
		return basicRefusal(http.StatusUnauthorized, "The session has ended, because "+cause.Error()+". Sign in again.")
	}
	return nil
}

// Supervise returns a check for a connection that outlives its request, or nil if there is nothing to check. The check never waits.
// It returns why the connection must end: the caller has lost rights, its session or API token has stopped working, or a revocation
// might not arrive here.
func (s *Strategy) Supervise(id Identity, session *signouts.Stamp, had policy.Principal) func() *wire.Refusal {
	if id.IsZero() && session == nil {
		return nil
	}
	return func() *wire.Refusal {
		if ended := s.Ended(session); ended != nil || id.IsZero() {
			return ended
		}
		if id.Person == nil {
			return s.APITokens.check(id, had)
		}
		if who, _ := s.Present(id); who.Role < had.Role {
			return errLostRights
		}
		return nil
	}
}

// Challenge returns the header of a 401 that says how to authenticate. The dashboard gets the strategy's name and no WWW-Authenticate,
// which would open the browser's own password dialog. It marks its requests with Ferrite-UI, but cannot do so for a WebSocket.
func (s *Strategy) Challenge(h *fasthttp.RequestHeader, webSocket bool) (name, value string) {
	if len(h.Peek("Ferrite-UI")) > 0 || webSocket && fromBrowser(h) {
		return "Ferrite-Auth", s.Name
	}
	return "WWW-Authenticate", s.challenge
}

// None makes everybody an admin. Besides IP addresses and localhost, browsers may reach it on loopback by the public endpoint and by hosts.
func None(publicEndpoint string, hosts []string) *Strategy {
	return &Strategy{
		Method: none{}, Name: "noauth", RoleSource: "auth_strategy noauth, which makes everybody an admin",
		Unknown:  func(string) error { return nil },
		explicit: func(*fasthttp.RequestHeader) bool { return false },
		hosts:    append([]string{"localhost", hostOf(publicEndpoint)}, hosts...),
	}
}

type none struct{}

func (none) Authenticate(Credentials) (Caller, error) {
	return Caller{Principal: policy.SystemAdmin()}, nil
}

func refuse(k node.Kind, format string, args ...any) error {
	return &node.Error{Op: "request", Kind: k, Text: fmt.Sprintf(format, args...)}
}
