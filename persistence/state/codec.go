// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"errors"
	"fmt"
	"reflect"
	"strconv"

	"ferrite/internal/text/jsonvalue"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/seal"
)

// Codec turns record values into bytes and back. It may be used by several goroutines.
type Codec struct {
	Ring     *seal.Ring
	interned *interned
	typed    bool // nodes are encoded with their typed fields, and not in the released form
	slots    bool // their stops are encoded in the one slot that 0.10.0 has
}

// NewCodec returns a codec that seals with a ring of keys.
func NewCodec(s *seal.Ring) *Codec { return &Codec{Ring: s, interned: newInterned()} }

// Encode gives the bytes of a value as they enter the log, secrets sealed.
func (c *Codec) Encode(k persistence.Key, v any) ([]byte, error) {
	info := k.Kind.Info()
	if !k.Kind.Known() {
		return nil, fmt.Errorf("record %d/%s: no such kind of record", k.Kind, k.ID)
	}
	rv := reflect.ValueOf(v)
	missing := !rv.IsValid() || rv.Kind() == reflect.Pointer && rv.IsNil()
	if missing || rv.Type() != info.Value {
		return nil, fmt.Errorf("%s %s: its value is %T, wanted a %s", info.Name, k.ID, v, info.Value)
	}
	if raw, ok := v.([]byte); ok {
		head := storedValue{hasRefs: k == VersionKey} // it has no references, but older versions must refuse it
		return append(head.appendHead(nil), raw...), nil
	}
	refs := LargeRefs(k.Kind, v)
	head := storedValue{typed: c.storesTyped(v), hasRefs: refs != nil}
	if head.hasRefs {
		var err error
		head.refs, err = c.sealRefs(k.ID, refs)
		if err != nil {
			return nil, fmt.Errorf("%s %s: %w", info.Name, k.ID, err)
		}
		v = partsOf[k.Kind].detach(v)
	}
	v = withoutSecrets(v)
	if seal := forms[k.Kind].seal; seal != nil {
		sealed, err := seal(c, k.ID, v)
		if err != nil {
			return nil, fmt.Errorf("%s %s: %w", info.Name, k.ID, err)
		}
		v = sealed
	}
	data, err := jsonvalue.Append(head.appendHead(nil), v)
	if err != nil {
		return nil, fmt.Errorf("%s %s: %w", info.Name, k.ID, err)
	}
	return data, nil
}

// Decode is encode's inverse. Numbers in maps come back as float64, or as json.Number where a float64 would lose digits.
// Large parts stay references.
func (c *Codec) Decode(k persistence.Key, data []byte) (any, error) {
	info := k.Kind.Info()
	value, err := parseValue(k, data)
	if err != nil {
		return nil, err
	}
	open := forms[k.Kind].open
	if open == nil {
		return append([]byte{}, value.body...), nil
	}
	var refs []node.Large
	var v any
	if value.hasRefs {
		refs, err = c.openRefs(k.ID, value.refs)
		if err == nil && (len(refs) == 0 || partsOf[k.Kind] == nil) {
			err = errors.New("its references to large values are damaged")
		}
	}
	if err == nil {
		v, err = open(c, k.ID, value.body)
	}
	if err != nil {
		return nil, fmt.Errorf("%s %s: %w", info.Name, k.ID, err)
	}
	if refs != nil {
		partsOf[k.Kind].attach(v, refs)
	} else if LargeRefs(k.Kind, v) != nil {
		return nil, fmt.Errorf("%s %s: its references to large values are missing", info.Name, k.ID)
	}
	return withoutSecrets(v), nil
}

// The stored form of a type with many fields is the same struct with zero fields left out: a third of the bytes, and no
// tags in packages that know no storage. Rev and Created live in the record's header.
var storedNode = stored(reflect.TypeFor[node.Node]())

func stored(t reflect.Type) reflect.Type {
	fields := make([]reflect.StructField, t.NumField())
	for i := range fields {
		f := t.Field(i)
		tag := f.Name + ",omitzero"
		if f.Name == "Rev" || f.Name == "Created" || f.Tag.Get("json") == "-" {
			tag = "-"
		}
		fields[i] = reflect.StructField{Name: f.Name, Type: f.Type, Tag: reflect.StructTag(`json:` + strconv.Quote(tag))}
	}
	return reflect.StructOf(fields)
}

func sealNode(c *Codec, id string, v any) (any, error) {
	n := v.(*node.Node)
	if n.UUID != id {
		return nil, fmt.Errorf("its value is node %q", n.UUID)
	}
	n = n.Clone()
	if c.slots {
		n.StopsToSlot()
	}
	n.FieldsToKeys() // so secrets are found and sealed alike in both forms
	nodeTexts.hide(reflect.ValueOf(n).Elem(), &n.DriverInternalInfo)
	hideBootDigests(n)
	for _, f := range nodeMaps(n) {
		if len(*f.m) == 0 {
			continue
		}
		sealed, err := c.Ring.SealMap(id, f.name, *f.m)
		if err != nil {
			return nil, err
		}
		*f.m = sealed
	}
	for _, o := range operations(n) {
		o.i.Steps = append([]node.StepSpec(nil), o.i.Steps...)
		for i := range o.i.Steps {
			if len(o.i.Steps[i].Args) == 0 {
				continue
			}
			sealed, err := c.Ring.SealMap(id, o.step(i), o.i.Steps[i].Args)
			if err != nil {
				return nil, err
			}
			o.i.Steps[i].Args = sealed
		}
	}
	if c.storesTyped(v) {
		n.KeysToFields()
	}
	return asStored(n), nil
}

// asStored returns n as a storedNode. The two types differ in their tags only. Convert would compare all their fields for each record.
func asStored(n *node.Node) any {
	return reflect.NewAt(storedNode, reflect.ValueOf(n).UnsafePointer()).Interface()
}

func decodeNode(c *Codec, id string, data []byte) (any, error) {
	n := &node.Node{}
	if err := c.interned.decoder.Decode(data, n); err != nil {
		return nil, err
	}
	n.FieldsToKeys() // secrets were sealed in the released form
	for _, f := range nodeMaps(n) {
		if err := c.open(id, f.name, *f.m); err != nil {
			return nil, err
		}
	}
	for _, o := range operations(n) {
		for i, s := range o.i.Steps {
			if err := c.open(id, o.step(i), s.Args); err != nil {
				return nil, err
			}
		}
	}
	nodeTexts.restore(reflect.ValueOf(n).Elem(), &n.DriverInternalInfo)
	restoreBootDigests(n)
	n.KeysToFields()
	n.SlotToStops()
	c.interned.summary(n.Hardware)
	n.Properties = c.interned.object(n.Properties)
	n.Driver, n.ResourceClass = c.interned.intern(n.Driver), c.interned.intern(n.ResourceClass)
	n.ConductorGroup, n.Owner.Name = c.interned.intern(n.ConductorGroup), c.interned.intern(n.Owner.Name)
	n.PowerState, n.ProvisionState = node.PowerState(c.interned.intern(string(n.PowerState))), node.State(c.interned.intern(string(n.ProvisionState)))
	return n, nil
}

// operation is a node's operation with its field name. Step arguments may hold secrets.
type operation struct {
	field string
	i     *node.Intent
}

func (o operation) step(i int) string { return o.field + ".Steps/" + strconv.Itoa(i) }

func operations(n *node.Node) []operation {
	var out []operation
	for _, o := range []operation{{"Intent", n.Intent}, {"Paused", n.Paused}} {
		if o.i != nil && len(o.i.Steps) > 0 {
			out = append(out, o)
		}
	}
	return out
}

type namedMap struct {
	name string
	m    *map[string]any
}

// nodeMaps are the object fields of a node. All are searched for secrets, because secrets also end up in fields that should hold none.
func nodeMaps(n *node.Node) []namedMap {
	return []namedMap{
		{"DriverInfo", &n.DriverInfo},
		{"Properties", &n.Properties},
		{"InstanceInfo", &n.InstanceInfo},
		{"Extra", &n.Extra},
		{"NetworkData", &n.NetworkData},
		{"DriverInternalInfo", &n.DriverInternalInfo},
		{"CleanStep", &n.CleanStep},
		{"DeployStep", &n.DeployStep},
		{"ServiceStep", &n.ServiceStep},
		{"RaidConfig", &n.RaidConfig},
		{"TargetRaidConfig", &n.TargetRaidConfig},
	}
}

// open unseals a freshly decoded map in place, and interns its strings.
func (c *Codec) open(id, path string, m map[string]any) error {
	for k, v := range m {
		opened, err := c.openValue(id, path, k, v)
		if err != nil {
			return err
		}
		m[k] = opened
	}
	return nil
}

func (c *Codec) openValue(id, path, key string, value any) (any, error) {
	switch v := value.(type) {
	case string:
		if seal.Marked(v) {
			return c.Ring.Open(id, seal.JoinPath(path, key), v)
		}
		return c.interned.text(v, value), nil
	case map[string]any:
		return v, c.open(id, seal.JoinPath(path, key), v)
	case []any:
		sub := seal.JoinPath(path, key)
		for i := range v {
			opened, err := c.openValue(id, sub, strconv.Itoa(i), v[i])
			if err != nil {
				return nil, err
			}
			v[i] = opened
		}
		return v, nil
	default:
		return v, nil
	}
}
