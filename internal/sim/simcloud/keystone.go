// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package simcloud

import (
	"cmp"
	"crypto/rand"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"time"
)

// The account that a new cloud has for Ferrite, with the roles admin and service. All accounts of a new cloud have this password.
const (
	ServiceUser    = "ironic"
	ServiceProject = "service"
	Password       = "secret"
	Region         = "RegionOne"
)

const signIn = "POST auth/tokens"

// User is an account in the domain Default, with its roles in one project. The ID of a user or a project is its name.
type User struct {
	Name     string
	Password string   // empty means the constant Password
	Project  string   // empty means the system scope
	Roles    []string // admin implies member, and member implies reader
}

// Credential is an application credential.
type Credential struct {
	ID, Name, Secret string
	User             string
	Expires          time.Time // a token that ends with it shows its expiry without a time zone
	Rules            []AccessRule
}

// AccessRule allows a credential one kind of call.
type AccessRule struct {
	Service string `json:"service"` // a type of the catalog
	Method  string `json:"method"`
	Path    string `json:"path"` // with the version; * and {name} match one element, ** matches the rest
}

type token struct {
	user            User
	credential      *Credential
	unscoped        bool
	issued, expires time.Time
	policies        *Policies // the cloud's
}

type keystone struct {
	users       map[string]User
	credentials []*Credential
	tokens      map[string]*token
	policies    Policies
	listed      []object // entries of the catalog for services outside the cloud
}

func (c *Cloud) newKeystone() *service {
	c.keystone = keystone{users: map[string]User{}, tokens: map[string]*token{}}
	c.AddUser(User{Name: ServiceUser, Project: ServiceProject, Roles: []string{"admin", "service"}})
	c.AddUser(User{Name: "nova", Project: ServiceProject, Roles: []string{"admin", "service"}})
	c.AddUser(User{Name: "admin", Project: "admin", Roles: []string{"admin"}})
	c.AddUser(User{Name: "demo", Project: "demo", Roles: []string{"member"}})
	c.AddUser(User{Name: "other", Project: "other", Roles: []string{"member"}})
	return &service{name: Keystone, kind: "identity", version: "v3", refuse: keystoneError, routes: []route{
		{signIn, c.issue},
		{"GET auth/tokens", c.validate},
		{"HEAD auth/tokens", c.validate},
		{"DELETE auth/tokens", c.validate},
		{"GET auth/projects", listProjects},
	}}
}

// AddUser adds or replaces an account. Tokens that exist keep their roles.
func (c *Cloud) AddUser(u User) {
	u.Password, u.Roles = cmp.Or(u.Password, Password), slices.Clone(u.Roles)
	for _, implied := range [][2]string{{"admin", "member"}, {"member", "reader"}} {
		if slices.Contains(u.Roles, implied[0]) && !slices.Contains(u.Roles, implied[1]) {
			u.Roles = append(u.Roles, implied[1])
		}
	}
	c.locked(func() { c.keystone.users[u.Name] = u })
}

// AddCredential adds an application credential, and returns it with an ID and a secret.
func (c *Cloud) AddCredential(cr Credential) Credential {
	cr.ID, cr.Secret = cmp.Or(cr.ID, rand.Text()), cmp.Or(cr.Secret, rand.Text())
	c.locked(func() { c.keystone.credentials = append(c.keystone.credentials, &cr) })
	return cr
}

// Token returns a new token of a user who exists.
func (c *Cloud) Token(user string) string {
	c.mu.Lock()
	defer c.mu.Unlock()
	u, ok := c.keystone.users[user]
	if !ok {
		panic("simcloud: there is no user " + user)
	}
	return c.keystone.add(&token{user: u})
}

// TokenPrefix begins every token, so that a test can search logs for any of them.
const TokenPrefix = "gAAAAA"

func (k *keystone) add(t *token) string {
	t.issued = time.Now().UTC().Truncate(time.Second)
	t.expires, t.policies = t.issued.Add(time.Hour), &k.policies
	if cr := t.credential; cr != nil && !cr.Expires.IsZero() && cr.Expires.Before(t.expires) {
		t.expires = cr.Expires.UTC()
	}
	id := TokenPrefix + rand.Text()
	k.tokens[id] = t
	return id
}

func (k *keystone) valid(id string) *token {
	if t := k.tokens[id]; t != nil && time.Now().Before(t.expires) {
		return t
	}
	return nil
}

func (t *token) has(role string) bool { return !t.unscoped && slices.Contains(t.user.Roles, role) }

// sees reports whether the token may see what a project owns.
func (t *token) sees(project string) bool {
	return t.has("admin") || !t.unscoped && t.user.Project == project
}

// allows applies the access rules of the token's credential.
func (t *token) allows(s *service, method, path string) bool {
	if t.credential == nil || t.credential.Rules == nil {
		return true
	}
	return s.name == Keystone && method == http.MethodGet && path == "/v3/auth/tokens" || slices.ContainsFunc(t.credential.Rules, func(r AccessRule) bool {
		_, ok := match(r.Path, path)
		return ok && r.Method == method && r.Service == s.kind
	})
}

func keystoneError(status int, _, message string) answer {
	return reply(status, object{"error": object{"code": status, "title": http.StatusText(status), "message": message}})
}

func unauthorized() answer {
	return keystoneError(http.StatusUnauthorized, "", "The request you have made requires authentication.")
}

// reference names a user, a project or a domain in a sign-in.
type reference struct {
	ID, Name, Password, Secret string
	Domain, User               *reference
}

// resolve returns the ID that is meant, which is empty in an unknown domain. A name needs a domain.
func (r *reference) resolve() (id string, complete bool) {
	switch {
	case r == nil || r.ID == "" && (r.Name == "" || r.Domain == nil || r.Domain.ID+r.Domain.Name == ""):
		return "", false
	case r.ID != "":
		return r.ID, true
	case r.Domain.ID == "default" || r.Domain.ID == "" && strings.EqualFold(r.Domain.Name, "Default"):
		return r.Name, true
	}
	return "", true
}

func (c *Cloud) issue(r *request) answer {
	var body struct {
		Auth struct {
			Identity struct {
				Methods         []string
				Password, Token reference
				Credential      reference `json:"application_credential"`
			}
			Scope *struct {
				Project *reference
				System  *struct{ All bool }
			}
		}
	}
	if err := json.Unmarshal(r.Body, &body); err != nil || len(body.Auth.Identity.Methods) != 1 {
		return keystoneError(http.StatusBadRequest, "", "Invalid input for field identity.")
	}
	noDomain := keystoneError(http.StatusBadRequest, "", "Expecting to find domain in user or project.")
	k, identity, scope := &c.keystone, body.Auth.Identity, body.Auth.Scope
	t := &token{unscoped: scope == nil}
	switch identity.Methods[0] {
	case "password":
		name, complete := identity.Password.User.resolve()
		if !complete {
			return noDomain
		}
		if u := k.users[name]; u.Password == identity.Password.User.Password {
			t.user = u
		}
	case "token":
		if old := k.valid(identity.Token.ID); old != nil && old.credential == nil {
			t.user = old.user
		}
	case "application_credential":
		if scope != nil {
			return keystoneError(http.StatusUnauthorized, "", "Error authenticating with application credential: Application credentials cannot request a scope.")
		}
		given := identity.Credential
		owner, _ := given.User.resolve()
		for _, cr := range k.credentials {
			named := given.ID == cr.ID || given.ID == "" && given.Name == cr.Name && owner == cr.User
			if named && given.Secret == cr.Secret && (cr.Expires.IsZero() || time.Now().Before(cr.Expires)) {
				t.user, t.credential, t.unscoped = k.users[cr.User], cr, false
			}
		}
	}
	if t.user.Name == "" {
		return unauthorized()
	}
	if scope != nil {
		project, complete := scope.Project.resolve()
		if scope.Project != nil && !complete {
			return noDomain
		}
		if project != t.user.Project || project == "" && scope.System == nil {
			return unauthorized()
		}
	}
	id := k.add(t)
	return answer{http.StatusCreated, c.describe(t, r), http.Header{"X-Subject-Token": {id}}}
}

// validate shows or revokes a token.
func (c *Cloud) validate(r *request) answer {
	id := r.header.Get("X-Subject-Token")
	t := c.keystone.valid(id)
	switch {
	case t == nil:
		return keystoneError(http.StatusNotFound, "", "Could not recognize Fernet token")
	case t.user.Name != r.User && !r.token.has("admin") && !r.token.has("service"):
		return keystoneError(http.StatusForbidden, "", "You are not authorized to perform the requested action: identity:validate_token.")
	case r.Method == http.MethodDelete:
		delete(c.keystone.tokens, id)
		return reply(http.StatusNoContent, nil)
	case t.credential != nil && t.credential.Rules != nil && r.Header.Get("Openstack-Identity-Access-Rules") == "":
		// A service must say that it enforces access rules.
		return keystoneError(http.StatusNotFound, "", "Could not find token.")
	}
	return answer{http.StatusOK, c.describe(t, r), http.Header{"X-Subject-Token": {id}}}
}

func listProjects(r *request) answer {
	projects := []object{}
	if r.Project != "" {
		projects = append(projects, object{"id": r.Project, "name": r.Project, "domain_id": "default", "enabled": true})
	}
	return reply(http.StatusOK, object{"projects": projects})
}
