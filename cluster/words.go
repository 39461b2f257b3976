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

// letters is the delegate protocol version that members announce.
const letters = 1

// words is a member's gossiped metadata. Its 512 bytes hold what every version must know at once. The overflow goes into a letter,
// which other members fetch when they see its name.
type words struct {
	Member
	Letter string `json:"l,omitempty"` // name of the letter, "" = there is none
	Recent bool   `json:"h,omitempty"` // every release from 0.4.0 on says so; without it, those up to 0.6.0 would call this one outdated

	Knows clusterversion.Version `json:"cv,omitempty"` // the newest cluster version that it knows; 0 = it runs 0.5.0 or earlier
}

// mayWait returns the fields that may move to a letter, starting with those that are least urgent.
func mayWait(x *Member) []*string {
	return []*string{&x.Version, &x.API, &x.Keys, &x.Kept, &x.Drivers}
}

// encode returns a member's metadata, with as little as possible in the letter; a nil letter = none is needed.
func encode(x Member) (meta, letter []byte, err error) {
	for later := range 1 << len(mayWait(&x)) { // a bit for each field
		short, rest := words{Member: x, Recent: true, Knows: clusterversion.Newest}, Member{Name: x.Name}
		from, to := mayWait(&short.Member), mayWait(&rest)
		for i := range from {
			if later>>i&1 == 1 {
				*to[i], *from[i] = *from[i], ""
			}
		}
		if later > 0 {
			if letter, err = json.Marshal(rest); err != nil {
				return nil, nil, err
			}
			short.Letter = nameOf(letter)
		}
		if meta, err = json.Marshal(short); err != nil || len(meta) <= memberlist.MetaMaxSize {
			return meta, letter, err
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

func nameOf(letter []byte) string { return strconv.FormatUint(xxhash.Sum64(letter)>>24, 36) }

// decode parses the named member's metadata.
func decode(meta []byte, name string) (words, error) {
	var x words
	if err := json.Unmarshal(meta, &x); err != nil {
		return words{}, err
	}
	if x.Name != name {
		return words{}, fmt.Errorf("wanted the words of %q, found those of %q", name, x.Name)
	}
	return x, nil
}

// with returns the member with its letter's fields. Until the letter arrives, a cordoned member's share is unknown, so it counts as
// not cordoned.
func (w words) with(letter []byte) Member {
	x := w.Member
	x.Outdated = w.Knows < clusterversion.Floor
	if w.Letter == "" {
		return x
	}
	var rest Member
	if letter == nil || json.Unmarshal(letter, &rest) != nil {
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
