// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/persistence"
)

func TestTheCausesOfManyNodesAreThoseThatTheCallerMaySee(t *testing.T) { // A2
	t.Parallel()
	c := newCloud(t)
	early := time.Date(2027, 1, 2, 3, 4, 5, 0, time.UTC)
	for i, id := range []string{sharedID, privateID} {
		stored, _ := c.store.Node(id)
		n := *stored
		n.AddHold(node.Hold{Kind: node.HoldBatch, Author: "ann", Reason: fmt.Sprint("ticket ", i)})
		for _, author := range []string{"ann", "bob"} {
			require.NoError(t, n.AddStop(node.Hold{Author: author, Reason: "heat", Since: early.Add(time.Duration(i) * time.Hour)}))
		}
		key := persistence.Key{Kind: persistence.KindNode, ID: id}
		_, err := c.store.Commit(t.Context(), persistence.Tx{If: []persistence.Cond{{Key: key, Rev: n.Rev}}, Put: []persistence.Put{{Key: key, Value: &n}}})
		require.NoError(t, err)
	}

	ask := func(status int, who, obstacle, selector string) string {
		return c.want(status, "GET", "/v1/x/causes?obstacle="+obstacle+"&selector="+selector, "", c.as(who)).text
	}
	const stop = `{"kind":"stop","title":"emergency stop","reason":"heat","since":"2027-01-02T03:04:05Z",`
	assert.JSONEq(t, `{"causes":[`+stop+`"author":"ann","count":2},`+stop+`"author":"bob","count":2}]}`, ask(200, sysAdmin, "kept_off", "*"))
	assert.JSONEq(t, `{"causes":[`+stop+`"count":1}]}`, ask(200, "reader@green", "kept_off", "*"), "a lessee may not read the timeline")
	assert.JSONEq(t, `{"causes":[]}`, ask(200, "admin@blue", "maintenance", "private"))
	assert.JSONEq(t, `{"causes":[{"kind":"batch","title":"set on request","author":"ann","reason":"ticket 1","count":1}]}`,
		ask(200, sysAdmin, "maintenance", "private"))
	assert.JSONEq(t, ask(200, "admin@blue", "kept_off", "shared"),
		c.want(200, "POST", "/v1/x/causes", `{"obstacle":"kept_off","selector":"*"}`, c.as("admin@blue")).text)
	assert.Contains(t, ask(400, sysAdmin, "doubt", "*"), "kept_off")
	assert.Contains(t, ask(400, sysAdmin, "kept_off", "colour=red"), "Invalid selector")
}
