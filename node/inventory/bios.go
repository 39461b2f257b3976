// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"reflect"
	"slices"
	"strings"
	"time"

	"ferrite/node"
)

// BIOS has the settings of a node's BIOS as they were written or read last (spec api-endpoints.md, bios). The node's owner writes it (S2)
// when a step has read them. It is kept on disk only: machines have hundreds.
type BIOS struct {
	UUID      string // of the node
	Settings  []node.BIOSSetting
	CreatedAt time.Time
	UpdatedAt time.Time

	Pending map[string]string `json:",omitzero"` // the values that the next boot changes, as far as a refresh has seen them

	Parts []node.Large // stand for the content where the store has not read it, as in a change; nil after Get

	Rev     node.Rev // filled by the store
	Created node.Rev // filled by the store
}

// BIOSRules only describe the record: no request changes it.
var BIOSRules = resource(Resource[BIOS]{
	Object: "bios", Title: "BIOS",
	Head: func(x *BIOS) Head { return Head{&x.UUID, &x.CreatedAt, &x.UpdatedAt, &x.Rev, &x.Created} },
})

// Learnt returns the record with these settings; x may be nil. Each setting keeps its creation time.
func (x *BIOS) Learnt(uuid string, settings []node.BIOSSetting, now time.Time) *BIOS {
	y := &BIOS{UUID: uuid, CreatedAt: now, Settings: slices.Clone(settings)}
	if x == nil {
		x = &BIOS{}
	} else {
		y.CreatedAt, y.UpdatedAt = x.CreatedAt, now
	}
	known := make(map[string]int, len(x.Settings))
	for i, s := range slices.Backward(x.Settings) {
		known[s.Name] = i
	}
	for i := range y.Settings {
		s := &y.Settings[i]
		*s = s.WithoutSecret()
		s.CreatedAt, s.UpdatedAt = now, time.Time{}
		at, ok := known[s.Name]
		if !ok {
			continue
		}
		was := x.Settings[at]
		if s.CreatedAt, s.UpdatedAt = was.CreatedAt, was.UpdatedAt; !reflect.DeepEqual(was, *s) {
			s.UpdatedAt = now
		}
	}
	slices.SortFunc(y.Settings, func(a, b node.BIOSSetting) int { return strings.Compare(a.Name, b.Name) })
	return y
}
