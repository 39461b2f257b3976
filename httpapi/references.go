// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"strings"

	"ferrite/httpapi/wire"
	"ferrite/inventory"
	"ferrite/persistence"
)

// resolve replaces the references in x with UUIDs. A missing target is 400, not 404.
func resolve[T any](r *request, t *wire.Table[T], x *T) error {
	for i := range t.Fields {
		ref := t.Fields[i].Refers
		if ref == nil || *ref.At(x) == "" {
			continue
		}
		uuid, err := r.named(ref.To, *ref.At(x))
		if err != nil {
			return err
		}
		*ref.At(x) = uuid
	}
	return nil
}

// named returns the UUID of a referenced resource.
func (r *request) named(to wire.Target, ident string) (string, error) {
	found := ""
	switch to {
	case wire.ToNode:
		if n := r.lookupNode(ident); n != nil {
			found = n.UUID
		}
	case wire.ToChassis:
		if c, ok := persistence.One[inventory.Chassis](r.s.cfg.Reader, strings.ToLower(ident)); ok {
			found = c.UUID
		}
	case wire.ToPortgroup:
		if g, ok := persistence.One[inventory.Portgroup](r.s.cfg.Reader, strings.ToLower(ident)); ok && r.visible(g) {
			found = g.UUID
		}
	}
	if found == "" {
		return "", invalid("%s %s could not be found.", to, ident)
	}
	return found, nil
}
