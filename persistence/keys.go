// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package persistence

import (
	"fmt"

	"ferrite/node"
)

// RecoveryKey is the record that a recovery writes. A record with a lower revision may lack changes that only lost conductors had (L6).
var RecoveryKey = Key{Kind: KindSetting, ID: "recovered"}

// DoubtKey is the record of the starts that no running peer has confirmed, and of the doubt whether the log is older than the machines (L6).
// It is a setting, which every released version replicates without reading it.
var DoubtKey = Key{Kind: KindSetting, ID: "doubt"}

// JoinTokensKey is the record of the join tokens. It is a setting, which every released version replicates without reading it.
var JoinTokensKey = Key{Kind: KindSetting, ID: "join-tokens"}

// TeardownsKey is the record of the limit on teardowns (T1). It is a setting, which every released version replicates without reading it.
var TeardownsKey = Key{Kind: KindSetting, ID: "teardowns"}

// NetworksKey is the record of what the names of Neutron networks have led to (A6). Released versions replicate it without reading it.
var NetworksKey = Key{Kind: KindSetting, ID: "networks"}

// APITokenPrefix begins the ID of an API token's setting, which released versions replicate without reading it.
const APITokenPrefix = "api-token/"

// PersonPrefix begins the ID of the setting that holds a person of an issuer (A9). Released versions replicate it without reading it.
const PersonPrefix = "person/"

// HistoryKey is the key of an entry of a node's history. A node's keys sort by time.
func HistoryKey(e *node.Entry) Key {
	return Key{Kind: KindHistory, ID: fmt.Sprintf("%s/%020d-%s", e.Node, e.CreatedAt.UnixNano(), e.UUID)}
}

// NovaBacklogPrefix and a node's UUID name the setting which says that Nova has missed a power change of it (N3).
const NovaBacklogPrefix = "nova/"
