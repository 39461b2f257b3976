// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package admin

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"ferrite/cluster/command"
	"ferrite/httpapi"
	"ferrite/node"
)

// relayTime bounds the wait for a member that has stopped without leaving the gossip.
const relayTime = 30 * time.Second

// statePrefix begins a call that sets a member's state. A member of another name takes it for a malformed node
// request and answers with an internal error.
func statePrefix(member string) []byte { return fmt.Appendf(nil, "state of %q: ", member) }

// SetMemberState is SetState for any member.
func (now API) SetMemberState(ctx context.Context, name, state string) error {
	refuse := func(kind node.Kind, format string) error {
		return &node.Error{Op: "cluster", Kind: kind, Text: fmt.Sprintf(format, name)}
	}
	c := now()
	if name == c.Name {
		return c.SetState(ctx, state)
	}
	member, ok := c.Placement.View().Find(name)
	if !ok || c.Router == nil {
		return refuse(node.NotFound, `Conductor %.100q is not a running member: "ferrite cluster members" lists them.`)
	}
	ctx, cancel := context.WithTimeout(ctx, relayTime)
	defer cancel()
	answer, err := c.Router.Call(ctx, member.Remote, append(statePrefix(name), state...))
	if err != nil {
		return refuse(node.Unavailable, "Conductor %s did not answer: check its state and try again.")
	}
	switch reply, err := command.DecodeReply(answer); {
	case err != nil || reply.Err == nil:
		return err
	case reply.Err.Kind == node.Internal:
		return refuse(node.Conflict, `Conductor %s takes this only at its own API: upgrade it, or use "ferrite cluster".`)
	default:
		return reply.Err
	}
}

// Serve returns a handler that answers the SetMemberState calls for the named conductor and passes all other calls to next.
func (now API) Serve(name string, next func(context.Context, []byte) []byte) func(context.Context, []byte) []byte {
	prefix := statePrefix(name)
	return func(ctx context.Context, body []byte) []byte {
		state, ours := bytes.CutPrefix(body, prefix)
		if !ours || !slices.Contains(httpapi.SelfStates, string(state)) {
			return next(ctx, body)
		}
		var reply command.Reply
		err := errors.New("conductor " + name + " is still starting: try again")
		if c := now(); c.Fleet != nil {
			err = c.SetState(ctx, string(state))
		}
		if err != nil && !errors.As(err, &reply.Err) {
			reply.Err = &node.Error{Kind: node.Unavailable, Text: err.Error()}
		}
		answer, _ := command.EncodeReply(reply) // a reply without a value always encodes
		return answer
	}
}
