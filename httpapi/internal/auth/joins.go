// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"slices"
	"time"

	"ferrite/httpapi/internal/auth/apitoken"
	"ferrite/httpapi/policy"
	"ferrite/node"
)

// JoinOrigin says where a join token comes from.
type JoinOrigin struct {
	Creator   *apitoken.Creator // nil = unknown, because release 0.5.0 has written the token's record
	NotBefore time.Time         // the earliest time at which it can have been created
}

// JoinCreator returns what a join token records of a caller. It is zero if the caller cannot be looked up later.
func (s *Strategy) JoinCreator(user string, via Identity) apitoken.Creator {
	switch {
	case via.Person != nil:
		return apitoken.Creator{Person: via.Person}
	case s.Lookup != nil:
		return apitoken.Creator{User: user}
	default:
		return apitoken.Creator{}
	}
}

// CheckJoin returns why a join token admits nobody now, or nil. Its creator must still pass the rule (A4).
func (s *Strategy) CheckJoin(origin JoinOrigin, rule *policy.Rule) error {
	creator := origin.Creator
	var who policy.Principal
	switch {
	case creator == nil && s.Company.BlocksJoin(origin):
		return refuse(node.Forbidden, "The join token names no creator, and may be that of a person who was blocked. "+
			`Create another with "ferrite cluster token" at an upgraded conductor.`)
	case creator == nil:
		return nil
	case creator.Person != nil:
		who, _ = s.Present(Identity{Person: creator.Person})
	case creator.User != "" && s.Lookup != nil:
		who, _ = s.Lookup(creator.User)
	default:
		return nil
	}

	if rule.Allows(who, policy.Target{}) {
		return nil
	}
	return refuse(node.Forbidden, "The join token is from %q, who is blocked or is no admin at this conductor now. "+
		`Create another with "ferrite cluster token".`, CreatorName(*creator))
}

// BlocksJoin reports whether a block ends a join token. One without a creator may be anybody's. c may be nil.
func (c *Company) BlocksJoin(origin JoinOrigin) bool {
	switch {
	case c == nil:
		return false
	case origin.Creator == nil:
		return slices.ContainsFunc(c.people.Blocks(), func(b policy.Block) bool { return !b.At.Before(origin.NotBefore) })
	case origin.Creator.Person == nil:
		return false
	default:
		return c.standingOf(origin.Creator.Person, session).block != nil
	}
}
