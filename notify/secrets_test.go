// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package notify

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/node/inventory"
)

func TestNoNotificationHoldsTheSecretOfAURL(t *testing.T) { // L3
	const url = "http://u:hush@files.example/a?v=2&temp_url_sig=hush"
	object := map[string]any{"a": url, "list": []any{url}, "texts": []string{url}, "proxy": "u:hush@proxy:3128"}
	n := &node.Node{
		UUID: "u", DriverInfo: node.With(object, "snmp_community", "hush"), InstanceInfo: object, DriverInternalInfo: object, Extra: object, Properties: object,
		DeployStep: object, Description: url, MaintenanceReason: "see " + url, LastError: url,
	}
	for _, notice := range []node.Notice{
		{Object: "node", Action: "update", Status: node.End, Node: n},
		{Object: "node", Action: "provision_set", Status: node.Success, Node: n},
		{Object: "port", Action: "update", Status: node.End, Other: &inventory.Port{Extra: object, Description: url}},
	} {
		messages, err := (&Encoder{Level: "info"}).Encode(notice)
		require.NoError(t, err)
		assert.NotContains(t, string(messages[0].Body), "hush")
		assert.Contains(t, string(messages[0].Body), "http://******@files.example/a?v=2&temp_url_sig=******")
	}
}
