// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"bytes"
	"encoding/json"
	"reflect"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

const secretURL = "http://u:hush@files.example/a?v=2&sig=hush"

func TestNoKindOfRecordStoresTheSecretOfAURL(t *testing.T) { // L3
	c := goldenReplica(t).Codec
	for _, row := range []struct {
		kind  persistence.Kind
		value any
		whole bool // it comes back with its secrets
	}{
		{persistence.KindNode, &node.Node{UUID: "u", Description: secretURL, MaintenanceReason: "see " + secretURL, LastError: secretURL}, true},
		{persistence.KindNode, &node.Node{UUID: "u", DriverInfo: map[string]any{"snmp_community": "hush", "redfish_address": "root:hush@bmc7"}}, true},
		{persistence.KindPort, &inventory.Port{UUID: "u", Description: secretURL, Extra: map[string]any{"a": "b"}}, true},
		{persistence.KindChassis, &inventory.Chassis{UUID: "u", Description: secretURL}, true},
		{persistence.KindRunbook, &inventory.Runbook{UUID: "u", Description: secretURL}, true},
		{persistence.KindRule, &inventory.InspectionRule{UUID: "u", Description: secretURL}, true},
		{persistence.KindTarget, &inventory.VolumeTarget{UUID: "u", VolumeID: "iscsi://u:hush@san/1"}, true},
		{persistence.KindHistory, &node.Entry{Event: secretURL}, false},
		{persistence.KindJobItem, &inventory.JobItem{Error: secretURL}, false},
		{persistence.KindTimeline, &inventory.TimelineRecord{Events: []inventory.TimelineEvent{{Text: secretURL}}}, false},
		{persistence.KindBIOS, &inventory.BIOS{UUID: "u", Settings: []node.BIOSSetting{{Name: "AdminPassword", Value: "hush"}, {Name: "BootUri", Value: secretURL}}}, false},
	} {
		k := persistence.Key{Kind: row.kind, ID: "u"}
		data, err := c.Encode(k, row.value)
		require.NoError(t, err)
		assert.NotContains(t, string(data), "hush")
		back, err := c.Decode(k, data)
		require.NoError(t, err)
		assert.Equal(t, row.whole, assert.ObjectsAreEqual(row.value, back), "%+v", back)
	}
}

func TestARecordShowsItsUniqueKeysWithoutTheClusterKey(t *testing.T) {
	c := goldenReplica(t).Codec
	for _, kind := range []persistence.Kind{
		persistence.KindPort, persistence.KindPortgroup, persistence.KindConnector, persistence.KindAllocation, persistence.KindRunbook,
	} {
		info := kind.Info()
		x := reflect.New(info.Value.Elem())
		for name, text := range map[string]string{"UUID": "u", "Name": secretURL, "Type": secretURL, "ConnectorID": "iqn.2020-01.example:01@host"} {
			if f := x.Elem().FieldByName(name); f.IsValid() {
				f.SetString(text)
			}
		}
		data, err := c.Encode(persistence.Key{Kind: kind, ID: "u"}, x.Interface())
		require.NoError(t, err)
		sealed := reflect.New(info.Value.Elem()).Interface()
		require.NoError(t, json.Unmarshal(data[1:], sealed))
		assert.Equal(t, info.Unique(x.Interface()), info.Unique(sealed), "a backup with such a %s would be refused", info.Name)
	}
}

func TestATextThatAnOlderVersionHasChangedStaysChanged(t *testing.T) {
	c, k := goldenReplica(t).Codec, persistence.Key{Kind: persistence.KindNode, ID: "u"}
	data, err := c.Encode(k, &node.Node{UUID: "u", Description: secretURL})
	require.NoError(t, err)
	back, err := c.Decode(k, bytes.Replace(data, []byte(`"Description":"`), []byte(`"Description":"was `), 1))
	require.NoError(t, err)
	assert.Equal(t, &node.Node{UUID: "u", Description: "was http://******@files.example/a?v=2&sig=******"}, back)
}
