// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/valyala/fasthttp"

	"ferrite/httpapi/internal/auth/signouts"
	"ferrite/httpapi/internal/limits"
	"ferrite/httpapi/policy"
	"ferrite/internal/openstack/keystone"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

// errInvalidToken answers a missing or invalid token in Keystone's form.
var errInvalidToken = unauthorized("The request you have made requires authentication.")

func unauthorized(text string) *wire.Refusal {
	return &wire.Refusal{Status: http.StatusUnauthorized, Text: text, Form: func(b []byte, status int, text string) []byte {
		b = fmt.Appendf(b, `{"error":{"code":%d,"title":"Unauthorized","message":`, status)
		return append(wire.AppendString(b, text), "}}"...)
	}}
}

var installationPath = regexp.MustCompile(`^/v1/x/nodes/([\w.~-]+)/(?:deploy|rebuild)$`)

// allowsCall applies a token's access rules. A deployment or a rebuild needs no rule of its own beside those of Ironic's two requests,
// which the operation checks.
func allowsCall(rules keystone.AccessRules, method, path string) bool {
	if rules.Allow(method, path) {
		return true
	}
	found := installationPath.FindStringSubmatch(path)
	return found != nil && rules.Allow(http.MethodPut, "/v1/nodes/"+found[1]+"/states/provision")
}

// NoRuleFor explains why a token's access rules refuse a call.
func NoRuleFor(method, path string) string {
	return fmt.Sprintf("The application credential has no access rule for %s %.200s of the service baremetal. Create one that has this rule.", method, path)
}

// Keystone authenticates a request by its X-Auth-Token or by a session cookie. The role service in serviceProject counts as a system
// member; "" is no project.
func Keystone(v *keystone.Validator, serviceProject string, signer Signer, signOuts *signouts.Registry, log *slog.Logger) *Strategy {
	k := &tokens{validator: v, serviceProject: serviceProject, signer: signer, signOuts: signOuts, log: log, backoff: newBackoff()}
	return &Strategy{
		Method: k, Sessions: k, Name: "keystone", Required: true, RoleSource: "the Keystone token", Close: v.Close, SignOuts: signOuts,
		Unknown: func(user string) error {
			return refuse(node.Invalid, "The roles of %q are in Keystone: wanted your own name, ROLE@system or ROLE@PROJECT_ID. \"openstack role assignment list --user\" shows them.", user)
		},
		challenge: "Keystone uri=" + strconv.Quote(v.URL()),
		explicit:  func(h *fasthttp.RequestHeader) bool { return len(h.Peek("X-Auth-Token")) > 0 },
	}
}

type tokens struct {
	validator      *keystone.Validator
	serviceProject string
	signer         Signer
	signOuts       *signouts.Registry
	log            *slog.Logger
	warned         atomic.Int64 // Unix minute of the last warning

	backoff *backoff
	turns   limits.Turns[netip.Addr]
}

func (k *tokens) Authenticate(c Credentials) (Caller, error) {
	text, session, err := k.token(c)
	if err != nil {
		return Caller{}, err
	}
	t, err := k.validator.Validate(text)
	switch {
	case errors.Is(err, keystone.ErrInvalid):
		return Caller{}, errInvalidToken
	case err != nil:
		k.warn("cannot validate Keystone tokens", err)
		return Caller{}, &wire.Refusal{Status: http.StatusServiceUnavailable, Text: "Keystone could not validate the token; the conductor's log says why. Try again later."}
	case t.Rules.Limited() && !allowsCall(t.Rules, string(c.Header.Method()), string(c.Path)):
		return Caller{}, unauthorized(NoRuleFor(string(c.Header.Method()), string(c.Path))) // 401, as from every OpenStack service
	}
	who := policy.Principal{System: t.System, Project: t.ProjectID}.WithRoles(t.Roles...)
	// Project names are unique only within a domain, so the name alone must not elevate.
	if who.Service && t.ServiceDomain && k.serviceProject != "" && t.Project == k.serviceProject {
		who = who.Elevate()
	}
	return Caller{
		Principal: who, User: t.User, UserID: t.UserID, Project: t.ProjectID, Private: len(c.Header.Peek("X-Auth-Token")) == 0,
		Token: text, Expires: t.Expires, Rules: t.Rules, Facts: k.factsOf(&t), Session: session,
	}, nil
}

func (k *tokens) factsOf(t *keystone.Token) *policy.Token {
	facts := &policy.Token{
		Roles: strings.Join(slices.Sorted(slices.Values(t.Roles)), ","), System: t.System, UserID: t.UserID, UserDomainID: t.UserDomainID,
		ProjectID: t.ProjectID, ProjectName: t.Project, ProjectDomainID: t.ProjectDomainID, AdminProject: !t.OutsideAdminProject,
	}
	if t.ServiceDomain {
		facts.ServiceProject = k.serviceProject
	}
	return facts
}

// token returns a request's token: that of its header, else a new one for a sign-in, else that of its session, with the stamp.
func (k *tokens) token(c Credentials) (text string, session *signouts.Stamp, err error) {
	if text = string(c.Header.Peek("X-Auth-Token")); text != "" {
		return text, nil, nil
	}
	if isSignIn(c.Header, c.Path) {
		text, err = k.signIn(c)
		return text, nil, err
	}
	text, stamp := k.session(c.Header)
	return text, &stamp, nil
}

// warn logs a failure of Keystone at most once a minute.
func (k *tokens) warn(what string, err error) {
	if minute := time.Now().Unix() / 60; k.warned.Swap(minute) != minute {
		k.log.Warn(what, "error", err)
	}
}
