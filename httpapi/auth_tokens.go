// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"strings"
	"time"

	"ferrite/httpapi/internal/auth"
	"ferrite/httpapi/internal/auth/apitoken"
	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/internal/param"
	"ferrite/httpapi/policy"
	"ferrite/httpapi/tokentext"
	"ferrite/internal/text/prose"
	"ferrite/node"
)

// Lineage tells apart the histories that a store may have had.
type Lineage = apitoken.Lineage

const maxTokenLifetime = 100 * 365 * 24 * time.Hour

func tokenRoutes() []route {
	token := openapi.For[auth.TokenView]("APIToken")
	return []route{{
		method: get, path: "/x/tokens", rule: policy.Must("token:get"), handle: withTokens(listTokens),
		doc: openapi.OK("List API tokens", openapi.Object("tokens!", openapi.Array(token))),
	}, {
		method: post, path: "/x/tokens", rule: policy.Must("token:create"), handle: withTokens(createToken),
		doc: openapi.Call("Create an API token", http.StatusCreated, openapi.Object("name!", "string", "role!", "string", "project", "string", "expires_in", "any"), token),
	}, {
		method: del, path: "/x/tokens/{token}", rule: policy.Must("token:delete"), handle: withTokens(revokeToken), rank: node.RankCommand,
		doc: openapi.NoContent("Revoke an API token", nil),
	}, {
		method: post, path: "/x/tokens/{token}/confirm", rule: policy.Must("token:confirm"), handle: withTokens(confirmToken),
		doc: openapi.OK("Let an API token work again after a restore", token),
	}}
}

var manageAllTokens = policy.Must("token:manage_all")

// withTokens gives a route the tokens as its caller sees them.
func withTokens(handle func(*request, auth.TokenDesk) error) func(*request) error {
	return strict(func(r *request) error {
		switch a := r.s.auth; {
		case !a.Required:
			return refuse(node.Conflict, "This conductor has no users, so everybody is an admin and no token is needed. API tokens need auth_strategy http_basic.")
		case a.APITokens == nil:
			return refuse(node.Conflict, `API tokens need auth_strategy http_basic. With Keystone, use "openstack application credential create".`)
		}
		if err := r.s.begun(changing); err != nil {
			return err
		}
		r.validator.volatile = true
		return handle(r, r.s.auth.APITokens.DeskOf(r.user, r.via, r.who, manageAllTokens.AllowsAll(r.who)))
	})
}

// listTokens is GET /v1/x/tokens.
func listTokens(r *request, desk auth.TokenDesk) error {
	return r.document(map[string]any{"tokens": desk.List()})
}

// createToken is POST /v1/x/tokens. Only its answer has the token's text.
func createToken(r *request, desk auth.TokenDesk) error {
	args, err := r.arguments("name", "role", "project", "expires_in")
	if err != nil {
		return err
	}
	t, err := parseToken(args, r.who.Project)
	if err != nil {
		return err
	}
	r.tell("action", "create token", "name", t.Name, "rights", t.Principal().String())
	ctx, cancel := r.waitContext()
	defer cancel()
	created, err := desk.Create(ctx, t)
	if err != nil {
		return err
	}
	r.header("Cache-Control", "no-store")
	return r.marshal(http.StatusCreated, created)
}

// parseToken reads the description of a new token. Without a project it has the scope of its creator.
func parseToken(args map[string]any, ownProject string) (t apitoken.Token, err error) {
	name, errName := param.String(args, "name")
	role, errRole := param.String(args, "role")
	project, errProject := projectOption(args)
	if err := cmp.Or(errName, errRole, errProject); err != nil {
		return t, err
	}
	t = apitoken.Token{Name: name, Role: policy.ParseRole(role), Project: cmp.Or(project, ownProject)}
	switch {
	case tokentext.NameIn(name) != name:
		return t, invalid("Invalid name: it looks like a token. Choose one that says what the token is for.")
	case !tokentext.ValidName(name):
		return t, invalid("Invalid name: wanted %s; found %.80q.", tokentext.NameRule, name)
	case t.Role == policy.None:
		return t, invalid("Invalid role: wanted %s; found %.40q.", policy.RoleLabels, role)
	case args["expires_in"] == nil:
		return t, nil
	}
	seconds, _ := args["expires_in"].(float64)
	if seconds < 1 || seconds > maxTokenLifetime.Seconds() {
		return t, invalid("Invalid expires_in: wanted a number of seconds, from one second to a hundred years. Leave it out for a token that does not expire.")
	}
	t.ExpiresAt = time.Now().UTC().Add(time.Duration(seconds) * time.Second).Round(time.Second)
	return t, nil
}

// projectOption reads the argument project. An empty one is refused, because an unset variable would ask for the whole system.
func projectOption(args map[string]any) (string, error) {
	if args["project"] == nil {
		return "", nil
	}
	const longest = 255 // bytes, as a node's owner
	project, _ := args["project"].(string)
	tidy := strings.TrimSpace(prose.Printable(project))
	if project == "" || project != tidy || len(project) > longest {
		return "", invalid("Invalid project: wanted the owner or lessee of nodes, in up to %d bytes of printable text. Leave it out for your own scope.", longest)
	}
	return project, nil
}

// revokeToken is DELETE /v1/x/tokens/{token}.
func revokeToken(r *request, desk auth.TokenDesk) error {
	t, err := desk.Find(r.param(0))
	if err != nil {
		return err
	}
	r.tell("action", "revoke token", "name", t.Name, "created_by", auth.CreatorName(t.Creator))
	ctx, cancel := r.waitContext()
	defer cancel()
	if err := r.s.auth.APITokens.Revoke(ctx, t); err != nil {
		return err
	}
	r.empty(http.StatusNoContent)
	return nil
}

// confirmToken is POST /v1/x/tokens/{token}/confirm.
func confirmToken(r *request, desk auth.TokenDesk) error {
	t, err := desk.Find(r.param(0))
	if err != nil {
		return err
	}
	r.tell("action", "confirm token", "name", t.Name, "created_by", auth.CreatorName(t.Creator))
	ctx, cancel := r.waitContext()
	defer cancel()
	confirmed, err := desk.Confirm(ctx, t)
	if err != nil {
		return err
	}
	return r.document(confirmed)
}

// KeepTokens maintains the records of API tokens until ctx ends. The conductor runs it once it serves.
func (s *Server) KeepTokens(ctx context.Context) error {
	if s.auth.APITokens != nil {
		s.auth.APITokens.Keep(ctx)
	}
	return nil
}

// UnconfirmedTokens counts the API tokens that wait for an admin. It needs a conductor that serves.
func (s *Server) UnconfirmedTokens() int {
	if s.auth.APITokens == nil {
		return 0
	}
	return s.auth.APITokens.CountUnconfirmed()
}

// changing stands for a route that needs the whole conductor. Until that has judged its log (L6), no token can be trusted.
var changing = &route{method: post}

// tokenReplica implements auth.Replica.
type tokenReplica struct{ s *Server }

func (t tokenReplica) Confirm() error {
	if err := t.s.begun(changing); err != nil {
		return err
	}
	_, err := t.s.replica.Confirm("", false, false)
	if e, ok := errors.AsType[*node.Error](err); ok {
		e.Text = "No leader of the log has confirmed that the API token still holds. Try again, or ask another conductor. A user's password works without a leader."
	}
	return err
}

// reading stands for a route that needs only the local replica.
var reading = &route{method: get}

func (t tokenReplica) TryConfirm() (fresh bool, err error) {
	if err := t.s.begun(reading); err != nil {
		return false, err
	}
	judged := t.s.cfg.Waits == nil || t.s.cfg.Waits(false) == nil
	stale, err := t.s.replica.Confirm("", true, true)
	return judged && stale == "", err
}

func (t tokenReplica) CutOff() bool {
	starting := t.s.cfg.Waits != nil && t.s.cfg.Waits(false) != nil
	return starting || t.s.replica.Silence() > t.s.cfg.StaleAfter
}
