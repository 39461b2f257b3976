// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"context"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/httpapi"
	"ferrite/node"
)

// dyingOwner carries out each request of an agent, and loses its first answer.
type dyingOwner struct {
	httpapi.Commands
	seen sync.Map
}

func (o *dyingOwner) Do(ctx context.Context, uuid string, meta node.Meta, m node.Msg) (any, error) {
	reply, err := o.Commands.Do(ctx, uuid, meta, m)
	var key any
	switch m := m.(type) {
	case node.Lookup:
		key = m.Token
	case node.Heartbeat:
		key = m
	}
	if _, again := o.seen.LoadOrStore(key, true); key != nil && !again {
		return nil, &node.Error{Kind: node.Unavailable, Text: "the owner went away"}
	}
	return reply, err
}

func TestLookupDeliversTheTokenThatALostOwnerStored(t *testing.T) {
	t.Parallel()
	w := newWorld(t, func(c *httpapi.Config) { c.Commands = &dyingOwner{Commands: c.Commands} })
	w.seed()
	w.want(200, "PATCH", "/v1/nodes/"+sampleNode, `[{"op":"replace","path":"/deploy_interface","value":"fake"}]`)
	w.owner.open = true
	w.want(202, "PUT", "/v1/nodes/"+sampleNode+"/states/provision", `{"target":"active"}`)
	lookUp := func() string {
		return w.want(200, "GET", "/v1/lookup?node_uuid="+sampleNode, "").get("config").(map[string]any)["agent_token"].(string)
	}
	token := lookUp()
	require.Equal(t, node.Masked, lookUp(), "another request never gets the token, not even by a retry")
	w.want(202, "POST", "/v1/heartbeat/"+sampleNode, `{"callback_url":"https://192.0.2.10:9999","agent_token":"`+token+`"}`)
}
