// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"context"
	"net/http"

	"ferrite/httpapi/internal/auth"
	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/internal/param"
	"ferrite/httpapi/policy"
	"ferrite/node"
)

var blockPersons = policy.Must("person:block")

// peopleRoutes take the user in the body: it may be a whole session, and proxies log paths.
func peopleRoutes() []route {
	see := policy.Must("person:get")
	user, change, blocks := openapi.Object("user!", "string"), openapi.For[auth.BlockChange]("BlockChange"), openapi.For[auth.BlocksView]("Blocks")
	return []route{{
		method: get, path: "/x/people", rule: see, handle: withCompany(listPeople),
		doc: openapi.OK("List the persons who have used the company sign-in", openapi.Object("people!", openapi.Array(openapi.For[auth.PersonView]("Person")))),
	}, {
		method: get, path: "/x/blocks", rule: see, handle: withCompany(showBlocks),
		doc: openapi.OK("List the blocks of persons, and the digest of each conductor's rules", blocks),
	}, {
		method: post, path: "/x/blocks", rule: blockPersons, handle: withCompany(blockPerson), rank: node.RankCommand,
		doc: openapi.Call("Block a person", http.StatusOK, user, change),
	}, {
		method: post, path: "/x/blocks/lift", rule: blockPersons, handle: withCompany(unblockPerson),
		doc: openapi.Call("End the block of a person", http.StatusOK, user, change),
	}, {
		method: post, path: "/x/blocks/confirm", rule: blockPersons, handle: withCompany(confirmBlocks),
		doc: openapi.OK("Declare the blocks complete after a restore", blocks),
	}}
}

func withCompany(handle func(*request, *auth.Company) error) func(*request) error {
	return strict(func(r *request) error {
		if r.s.auth.Company == nil {
			return refuse(node.Conflict, "This conductor has no company sign-in: oidc.issuer is not set there.")
		}
		if err := r.s.begun(changing); err != nil {
			return err
		}
		r.validator.volatile = true
		return handle(r, r.s.auth.Company)
	})
}

// listPeople is GET /v1/x/people.
func listPeople(r *request, c *auth.Company) error {
	return r.document(map[string]any{"people": c.People()})
}

// showBlocks is GET /v1/x/blocks.
func showBlocks(r *request, c *auth.Company) error {
	var living []string
	for _, conductor := range r.s.cfg.Members.Conductors() {
		if conductor.Alive {
			living = append(living, conductor.Hostname)
		}
	}
	return r.document(c.Blocks(living))
}

// blockPerson is POST /v1/x/blocks.
func blockPerson(r *request, c *auth.Company) error {
	return r.changeBlock("block person", func(ctx context.Context, user string) (auth.BlockChange, error) {
		done, err := c.Block(ctx, user, r.user)
		if err == nil {
			r.s.revokeBlockedJoins(ctx)
		}
		return done, err
	})
}

// unblockPerson is POST /v1/x/blocks/lift.
func unblockPerson(r *request, c *auth.Company) error {
	return r.changeBlock("unblock person", c.Unblock)
}

func (r *request) changeBlock(action string, change func(ctx context.Context, user string) (auth.BlockChange, error)) error {
	args, err := r.arguments("user")
	if err != nil {
		return err
	}
	user, err := param.String(args, "user")
	if err != nil {
		return err
	}
	r.tell("action", action)
	ctx, cancel := r.waitContext()
	defer cancel()
	done, err := change(ctx, user)
	if err != nil {
		return err
	}
	r.tell("name", done.Block.User, "user_ids", done.Block.UserIDs) // enough to repeat it after a restore
	return r.document(done)
}

// confirmBlocks is POST /v1/x/blocks/confirm.
func confirmBlocks(r *request, c *auth.Company) error {
	r.tell("action", "confirm blocks")
	if r.via.OfPerson() {
		return refuse(node.Forbidden, "Only an admin of htpasswd_file can confirm the blocks, because a lost block may be the caller's own. Sign in with a password.")
	}
	ctx, cancel := r.waitContext()
	defer cancel()
	if err := c.ConfirmBlocks(ctx); err != nil {
		return err
	}
	return showBlocks(r, c)
}

// mayBeBlocked reports whether the caller was judged by a replica that may lack a block or a sign-out (A10, A12).
func (r *request) mayBeBlocked() bool {
	if r.via.Person == nil && r.session == nil || r.confirmed {
		return false
	}
	stale := len(r.ctx.Response.Header.Peek(HeaderStale)) > 0
	return stale || tokenReplica{r.s}.CutOff()
}

// KeepPeople maintains the records of the company sign-in until ctx ends. The conductor runs it once it serves.
func (s *Server) KeepPeople(ctx context.Context) error {
	s.auth.Company.Keep(ctx, s.cfg.Members.Self(), func() (names []string) {
		for _, conductor := range s.cfg.Members.Conductors() {
			names = append(names, conductor.Hostname)
		}
		return names
	})
	return nil
}
