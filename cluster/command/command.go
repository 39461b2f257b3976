// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package command

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"

	"ferrite/internal/text/jsonvalue"
	"ferrite/node"
	"ferrite/node/inventory"
)

// Request is one message to a node's owner.
type Request struct {
	Node  string // UUID
	Meta  node.Meta
	Msg   node.Msg
	Owner node.Owner // of the record as the sender saw it: the receiver runs it only if that still holds (S6)
	Serve bool       // serve it regardless of the receiver's View
}

// Reply is the answer.
type Reply struct {
	Value any
	Err   *node.Error // nil = Value is valid
	// NotOwner: nothing was done, the receiver thinks that another conductor owns the node.
	NotOwner bool
}

// messages by name.
var messages = func() map[string]reflect.Type {
	m := map[string]reflect.Type{}
	things, _ := inventory.Travelling()
	for _, x := range append(things, []node.Msg{
		node.CreateNode{},
		node.UpdateNode{},
		node.DeleteNode{},
		node.SetMaintenance{},
		node.SetPower{},
		node.KeepOff{},
		node.RestorePower{},
		node.SetProvision{},
		node.SetBootDevice{},
		node.GetBootDevice{},
		node.InjectNMI{},
		node.CallVendor{},
		node.Passthru{},
		node.Identify{},
		node.GetSensors{},
		node.GetEvents{},
		node.RefreshHardware{},
		node.GetConfirmed{},
		node.ClearEvents{},
		node.SetBMCPassword{},
		node.SetConsole{},
		node.SetTraits{},
		node.SetRaidConfig{},
		node.SetBootMode{},
		node.SetSecureBoot{},
		node.AttachMedia{},
		node.DetachMedia{},
		node.GetMedia{},
		node.SetIndicator{},
		node.GetIndicators{},
		node.GetFirmwareWrite{},
		node.Allocate{},
		node.Deallocate{},
		node.Lookup{},
		node.Heartbeat{},
		node.ContinueInspection{},
		node.BootProgress{},
		node.InstallerSign{},
		node.RunChildStep{},
	}...) {
		m[x.MsgName()] = reflect.TypeOf(x)
	}
	return m
}()

// values are the types of replies.
var values = func() map[string]reflect.Type {
	m := map[string]reflect.Type{}
	_, things := inventory.Travelling()
	for _, x := range append(things, node.Node{}, node.BootDevice{}, node.Sensors{}, node.Events{}, node.Confirmed{}, node.AgentToken{}, node.MediaSlots{}, node.Indicators{}, node.FirmwareWrite{}, node.PassthruResult{}, node.InstallerWithheld{}) {
		m[reflect.TypeOf(x).Name()] = reflect.TypeOf(x)
	}
	return m
}()

// wireRequest is sent with a pointer as its M, and received with a json.RawMessage.
type wireRequest[M any] struct {
	Node  string
	Meta  node.Meta
	Name  string
	Msg   M
	Owner node.Owner
	Serve bool
	Drive *node.Large `json:",omitempty"`

	KeptDrive *node.Large `json:",omitempty"` // in the Changes of a provision request
}

// wireReply has a V like the M of a wireRequest.
type wireReply[V any] struct {
	Type     string // "" = nil
	Value    V
	Err      *wireError
	NotOwner bool
	Drive    *node.Large `json:",omitempty"`
}

type wireError struct {
	Op, Node, Text, Cause string
	Kind                  node.Kind
	Ahead                 int          `json:",omitempty"`
	Limit                 node.Limit   `json:",omitempty"`
	Outcome               node.Outcome `json:",omitempty"`
	InTransition          bool
	Code                  string `json:",omitempty"`
}

// EncodeRequest encodes a request.
func EncodeRequest(r Request) ([]byte, error) {
	if _, ok := messages[r.Msg.MsgName()]; !ok {
		return nil, fmt.Errorf("message %s does not travel between conductors", r.Msg.MsgName())
	}
	msg, drive := detachDrive(r.Msg)
	msg, kept := detachKeptDrive(msg)
	return encode(&wireRequest[any]{r.Node, r.Meta, r.Msg.MsgName(), pointerTo(msg), r.Owner, r.Serve, drive, kept})
}

// DecodeRequest decodes a request.
func DecodeRequest(b []byte) (Request, error) {
	var w wireRequest[json.RawMessage]
	if err := jsonvalue.Decode(b, &w); err != nil {
		return Request{}, fmt.Errorf("a request from another conductor: %w", err)
	}
	t, ok := messages[w.Name]
	if !ok {
		return Request{}, fmt.Errorf("a request %q from another conductor is not known here: upgrade this one", w.Name)
	}
	v, err := decode(t, w.Msg)
	if err != nil {
		return Request{}, fmt.Errorf("a request %s from another conductor: %w", w.Name, err)
	}
	msg := attachKeptDrive(attachDrive(v.Elem().Interface(), w.Drive), w.KeptDrive)
	return Request{w.Node, w.Meta, msg.(node.Msg), w.Owner, w.Serve}, nil
}

// EncodeReply encodes a reply.
func EncodeReply(r Reply) ([]byte, error) {
	w := wireReply[any]{NotOwner: r.NotOwner}
	if e := r.Err; e != nil {
		w.Err = &wireError{Op: e.Op, Node: e.Node, Text: e.Text, Kind: e.Kind, Ahead: e.Ahead, Limit: e.Limit, Outcome: e.Outcome, InTransition: e.InTransition}
		w.Err.Code = e.Code
		if e.Err != nil {
			w.Err.Cause = e.Err.Error()
		}
	}
	if n, ok := r.Value.(*node.Node); ok && n != nil && n.HasTypedInfo() { // every release reads the released form (ADR 70)
		n = n.Clone()
		n.FieldsToKeys()
		r.Value = n
	}
	r.Value, w.Drive = detachDrive(r.Value)
	v := reflect.ValueOf(r.Value)
	if r.Value != nil && v.Kind() == reflect.Pointer && !v.IsNil() {
		v = v.Elem()
	}
	if r.Value != nil && v.Kind() != reflect.Pointer {
		if _, ok := values[v.Type().Name()]; !ok {
			return nil, fmt.Errorf("a reply of type %T does not travel between conductors", r.Value)
		}
		w.Type = v.Type().Name()
		if reflect.TypeOf(r.Value).Kind() == reflect.Pointer {
			w.Type = "*" + w.Type
		}
		w.Value = r.Value
	}
	return encode(&w)
}

// DecodeReply decodes a reply.
func DecodeReply(b []byte) (Reply, error) {
	var w wireReply[json.RawMessage]
	if err := jsonvalue.Decode(b, &w); err != nil {
		return Reply{}, fmt.Errorf("a reply from another conductor: %w", err)
	}
	r := Reply{NotOwner: w.NotOwner}
	if e := w.Err; e != nil {
		r.Err = &node.Error{Op: e.Op, Node: e.Node, Text: e.Text, Kind: e.Kind, Ahead: e.Ahead, Limit: e.Limit, Outcome: e.Outcome}
		r.Err.InTransition = e.InTransition
		r.Err.Code = e.Code
		if e.Cause != "" {
			r.Err.Err = errors.New(e.Cause)
		}
	}
	if w.Type == "" {
		return r, nil
	}
	t, ok := values[strings.TrimPrefix(w.Type, "*")]
	if !ok {
		return Reply{}, fmt.Errorf("a reply of type %q from another conductor is not known here: upgrade this one", w.Type)
	}
	v, err := decode(t, w.Value)
	if err != nil {
		return Reply{}, fmt.Errorf("a reply from another conductor: %w", err)
	}
	if n, ok := v.Interface().(*node.Node); ok {
		n.KeysToFields()
	}
	r.Value = attachDrive(v.Interface(), w.Drive)
	if !strings.HasPrefix(w.Type, "*") {
		r.Value = v.Elem().Interface()
	}
	return r, nil
}

// decode reads a pointer to a value of type t. Integers too long for a float64 stay as they are written, as the API and
// the store have them.
func decode(t reflect.Type, b []byte) (reflect.Value, error) {
	v := reflect.New(t)
	return v, jsonvalue.Decode(b, v.Interface())
}

// encode leaves out the fields that are zero. Every version decodes into a fresh value.
func encode(wire any) ([]byte, error) { return jsonvalue.AppendLean(make([]byte, 0, 2<<10), wire) }

// pointerTo returns a pointer to a copy of v, which is the form that jsonvalue encodes itself.
func pointerTo(v any) any {
	p := reflect.New(reflect.TypeOf(v))
	p.Elem().Set(reflect.ValueOf(v))
	return p.Interface()
}
