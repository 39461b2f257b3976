// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/cespare/xxhash/v2"
	"github.com/hashicorp/memberlist"
)

// ErrUnheard is that a member cannot tell conductors of an older version what it keeps: it is more than they hear.
var ErrUnheard = errors.New("more than conductors of an older version hear")

// letters is what members say of the delegate's protocol: from 1 on they read letters.
const letters = 1

// words are what gossip carries of a member. Its 512 bytes have what every version has to know at once; what does not fit there is
// in a letter, which the others ask for when they hear of it.
type words struct {
	Member
	Letter string `json:"l,omitempty"` // name of the letter, "" = there is none
}

// mayWait are the fields that a letter may have, those first that are missed least by a user who reads none.
func mayWait(x *Member) []*string {
	return []*string{&x.Version, &x.API, &x.Settings, &x.Keys, &x.Kept}
}

// encode is what a member says of itself, with as little as possible in the letter; nil = there is none.
func encode(x Member) (meta, letter []byte, err error) {
	for later := range 1 << len(mayWait(&x)) { // a bit for each field
		short, rest := words{Member: x}, Member{Name: x.Name}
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

// fits reports whether there is room for all that a member may come to say of itself while it runs.
func fits(x Member) error {
	x.Cordoned, x.Cut, x.Full, x.Joining, x.Fresh = true, true, true, true, true
	if x.Cluster == "" {
		x.Cluster = "01234567"
	}
	if i := strings.LastIndexByte(x.Raft, ':'); i > 0 && x.NATS == "" { // its server inside has the same host
		x.NATS = x.Raft[:i] + ":65535"
	}
	x.Kept = strings.Repeat("k", memberlist.MetaMaxSize)
	_, _, err := encode(x)
	return err
}

func nameOf(letter []byte) string { return strconv.FormatUint(xxhash.Sum64(letter)>>24, 36) }

// decode reads what the member of that name says of itself.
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

// with is a member with what its letter adds. Until that is there, nobody knows what a cordoned member keeps: it is taken for one
// that is not cordoned yet.
func (w words) with(letter []byte) Member {
	x := w.Member
	if w.Letter == "" {
		return x
	}
	var rest Member
	if letter == nil || json.Unmarshal(letter, &rest) != nil {
		x.Cordoned = x.Cordoned && x.Kept != ""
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
