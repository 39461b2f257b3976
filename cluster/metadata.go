// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"github.com/cespare/xxhash/v2"
	"github.com/hashicorp/memberlist"

	"ferrite/persistence/clusterversion"
)

// delegateVersion is the delegate protocol version that members announce.
const delegateVersion = 1

// metadata is what a member gossips about itself. Its 512 bytes hold what every version must know at once. The rest is its overflow,
// which other members fetch when they see its name.
type metadata struct {
	Member
	Overflow string `json:"l,omitempty"` // name of the overflow, "" = there is none
	Recent   bool   `json:"h,omitempty"` // every release from 0.4.0 on says so; without it, those up to 0.6.0 would call this one outdated

	Knows clusterversion.Version `json:"cv,omitempty"` // the newest cluster version that it knows; 0 = it runs 0.5.0 or earlier
}

// mayWait returns the fields that may move to the overflow, starting with those that are least urgent.
func mayWait(x *Member) []*string {
	return []*string{&x.Version, &x.API, &x.Keys, &x.Kept, &x.Drivers}
}

// encode returns a member's metadata, with as little as possible in the overflow; a nil overflow = none is needed.
func encode(x Member) (meta, overflow []byte, err error) {
	for later := range 1 << len(mayWait(&x)) { // a bit for each field
		short, rest := metadata{Member: x, Recent: true, Knows: clusterversion.Newest}, Member{Name: x.Name}
		from, to := mayWait(&short.Member), mayWait(&rest)
		for i := range from {
			if later>>i&1 == 1 {
				*to[i], *from[i] = *from[i], ""
			}
		}
		if later > 0 {
			if overflow, err = json.Marshal(rest); err != nil {
				return nil, nil, err
			}
			short.Overflow = nameOf(overflow)
		}
		if meta, err = json.Marshal(short); err != nil || len(meta) <= memberlist.MetaMaxSize {
			return meta, overflow, err
		}
	}
	return nil, nil, fmt.Errorf("the name (%d bytes), the conductor_group (%d) and the addresses of %s take %d bytes together: gossip carries %d; shorten one of them by %d",
		len(x.Name), len(x.Group), x.Name, len(meta), memberlist.MetaMaxSize, len(meta)-memberlist.MetaMaxSize)
}

// fits reports whether there is room for the largest metadata that a member may have while it runs.
func fits(x Member) error {
	x.Cordoned, x.Cut, x.Full, x.Joining, x.Fresh = true, true, true, true, true
	x.Cluster = cmp.Or(x.Cluster, "01234567")
	if i := strings.LastIndexByte(x.Raft, ':'); i > 0 && x.NATS == "" { // its embedded NATS server has the same host
		x.NATS = x.Raft[:i] + ":65535"
	}
	x.Kept = strings.Repeat("k", memberlist.MetaMaxSize)
	_, _, err := encode(x)
	return err
}

func nameOf(overflow []byte) string { return strconv.FormatUint(xxhash.Sum64(overflow)>>24, 36) }

// decode parses the named member's metadata.
func decode(meta []byte, name string) (metadata, error) {
	var x metadata
	if err := json.Unmarshal(meta, &x); err != nil {
		return metadata{}, err
	}
	if x.Name != name {
		return metadata{}, fmt.Errorf("wanted the metadata of %q, found that of %q", name, x.Name)
	}
	return x, nil
}

// with returns the member with its overflow's fields. Until the overflow arrives, a cordoned member's share is unknown, so it counts as
// not cordoned.
func (m metadata) with(overflow []byte) Member {
	x := m.Member
	x.Outdated = m.Knows < clusterversion.Floor
	if m.Overflow == "" {
		return x
	}
	var rest Member
	if overflow == nil || json.Unmarshal(overflow, &rest) != nil {
		x.Cordoned, x.Incomplete = x.Cordoned && x.Kept != "", true
		return x
	}
	to, from := mayWait(&x), mayWait(&rest)
	for i := range to {
		if *from[i] != "" {
			*to[i] = *from[i]
		}
	}
	return x
}
