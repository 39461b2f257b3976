// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package keystonetest

import (
	"crypto/rand"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// Password is every user's password.
const Password = "open-sesame"

// Server is a running identity service.
type Server struct {
	*httptest.Server
	Logins, Validations atomic.Int64 // requests so far
	Down                atomic.Bool  // answer 503
	BareMetal           atomic.Value // URL of the bare metal service in the catalog

	tokens sync.Map // grant by token
}

type grant struct {
	user    string
	domain  string // of the user, "" = the default one
	scoped  bool
	expires time.Time
	rules   []object // access rules of its application credential
}

type object = map[string]any

// Start starts a server on loopback that ends with the test.
func Start(t testing.TB) *Server {
	s := &Server{}
	mux := http.NewServeMux()
	version := func() object {
		return object{"id": "v3.14", "status": "stable", "links": []object{{"rel": "self", "href": s.URL + "/v3/"}}}
	}
	mux.HandleFunc("GET /{$}", func(w http.ResponseWriter, _ *http.Request) {
		reply(w, http.StatusMultipleChoices, object{"versions": object{"values": []object{version()}}})
	})
	mux.HandleFunc("GET /v3", func(w http.ResponseWriter, _ *http.Request) { reply(w, http.StatusOK, object{"version": version()}) })
	mux.HandleFunc("POST /v3/auth/tokens", s.signIn)
	mux.HandleFunc("GET /v3/auth/tokens", s.validate)
	mux.HandleFunc("DELETE /v3/auth/tokens", s.revoke)
	s.Server = httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if s.Down.Load() {
			fail(w, http.StatusServiceUnavailable)
			return
		}
		mux.ServeHTTP(w, r)
	}))
	s.Start()
	t.Cleanup(s.Close)
	return s
}

// Token issues a token that lasts an hour. A user without "@" gets an unscoped one.
func (s *Server) Token(user string) string { return s.issue(user, strings.Contains(user, "@")) }

// Namesake issues a token for another user with the same name and roles, in another domain. That user's ID is DOMAIN-id.
func (s *Server) Namesake(user, domain string) string {
	token := s.Token(user)
	g, _ := s.find(token)
	g.domain = domain
	s.tokens.Store(token, g)
	return token
}

// Limited issues a token of an application credential with access rules for the bare metal service, such as "GET /v1/nodes/*".
func (s *Server) Limited(user string, calls ...string) string {
	token := s.Token(user)
	g, _ := s.find(token)
	for _, call := range calls {
		method, path, _ := strings.Cut(call, " ")
		g.rules = append(g.rules, object{"service": "baremetal", "method": method, "path": path})
	}
	s.tokens.Store(token, g)
	return token
}

// Expire sets the time at which a token expires.
func (s *Server) Expire(token string, at time.Time) {
	g, _ := s.find(token)
	g.expires = at
	s.tokens.Store(token, g)
}

// Revoke revokes all tokens of a user.
func (s *Server) Revoke(user string) {
	for token, g := range s.tokens.Range {
		if g.(grant).user == user {
			s.tokens.Delete(token)
		}
	}
}

func (s *Server) issue(user string, scoped bool) string {
	token := "gAAAAA" + rand.Text()
	s.tokens.Store(token, grant{user: user, scoped: scoped, expires: time.Now().Add(time.Hour)})
	return token
}

func (s *Server) find(token string) (grant, bool) {
	v, _ := s.tokens.Load(token)
	g, ok := v.(grant)
	return g, ok && time.Now().Before(g.expires)
}

func (s *Server) signIn(w http.ResponseWriter, r *http.Request) {
	s.Logins.Add(1)
	var q struct {
		Auth struct {
			Identity struct {
				Password struct {
					User struct{ ID, Name, Password string }
				}
			}
			Scope *struct {
				Project struct{ ID, Name string }
				System  struct{ All bool }
			}
		}
	}
	if json.NewDecoder(r.Body).Decode(&q) != nil {
		fail(w, http.StatusBadRequest)
		return
	}
	user, scope := q.Auth.Identity.Password.User, q.Auth.Scope
	if user.ID != "" {
		user.Name = strings.TrimSuffix(user.ID, "-id")
	}
	_, home, known := strings.Cut(user.Name, "@")
	assigned := scope == nil || scope.System.All && home == "system" || scope.Project.Name == home || scope.Project.ID == home+"-id"
	if !known || !assigned || user.Password != Password {
		fail(w, http.StatusUnauthorized)
		return
	}
	s.describe(w, http.StatusCreated, s.issue(user.Name, scope != nil))
}

func (s *Server) validate(w http.ResponseWriter, r *http.Request) {
	s.Validations.Add(1)
	subject, _ := s.find(r.Header.Get("X-Subject-Token"))
	switch caller, ok := s.find(r.Header.Get("X-Auth-Token")); {
	case !ok:
		fail(w, http.StatusUnauthorized)
	case !caller.scoped || !strings.HasPrefix(caller.user, "service@"):
		fail(w, http.StatusForbidden)
	case subject.rules != nil && r.Header.Get("OpenStack-Identity-Access-Rules") == "": // the service would not enforce them
		fail(w, http.StatusNotFound)
	default:
		s.describe(w, http.StatusOK, r.Header.Get("X-Subject-Token"))
	}
}

func (s *Server) revoke(w http.ResponseWriter, r *http.Request) {
	token := r.Header.Get("X-Subject-Token")
	if token != r.Header.Get("X-Auth-Token") {
		fail(w, http.StatusForbidden)
		return
	}
	s.tokens.Delete(token)
	w.WriteHeader(http.StatusNoContent)
}

func (s *Server) describe(w http.ResponseWriter, status int, token string) {
	g, ok := s.find(token)
	if !ok {
		fail(w, http.StatusNotFound)
		return
	}
	named := func(name string) object {
		return object{"id": name + "-id", "name": name, "domain": object{"id": "default", "name": "Default"}}
	}
	body := object{"methods": []string{"password"}, "user": named(g.user), "expires_at": g.expires.UTC().Format("2006-01-02T15:04:05.000000Z")}
	if g.rules != nil {
		body["application_credential"] = object{"id": "credential-id", "access_rules": g.rules}
	}
	if g.domain != "" {
		body["user"] = object{"id": g.domain + "-id", "name": g.user, "domain": object{"id": g.domain, "name": g.domain}}
	}
	if role, home, _ := strings.Cut(g.user, "@"); g.scoped {
		body["roles"] = implied(role)
		body["catalog"] = []object{service("identity", s.URL+"/v3"), service("baremetal", s.BareMetal.Load())}
		if home == "system" {
			body["system"] = object{"all": true}
		} else {
			body["project"] = named(home)
		}
	}
	w.Header().Set("X-Subject-Token", token)
	reply(w, status, object{"token": body})
}

// implied lists a role and those that it implies by default. A "+" joins several roles.
func implied(role string) (roles []object) {
	if first, rest, several := strings.Cut(role, "+"); several {
		return append(implied(first), implied(rest)...)
	}

	order := []string{"admin", "manager", "member", "reader"}
	names := []string{role}
	if i := slices.Index(order, role); i >= 0 {
		names = order[i:]
	}
	for _, name := range names {
		roles = append(roles, object{"id": name + "-id", "name": name})
	}
	return roles
}

func service(kind string, url any) object {
	return object{"type": kind, "name": kind, "endpoints": []object{{"interface": "public", "region": "RegionOne", "region_id": "RegionOne", "url": url}}}
}

func fail(w http.ResponseWriter, status int) {
	reply(w, status, object{"error": object{"code": status, "title": http.StatusText(status), "message": http.StatusText(status)}})
}

func reply(w http.ResponseWriter, status int, body object) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(body) // the client may be gone
}
