// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package resource

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
)

// Object is a resource or an object inside one. Its methods take the path of keys to a property.
type Object map[string]any

// Parse reads a resource. Numbers keep their digits.
func Parse(body []byte) (Object, error) {
	if _, _, err := new(Scanner).State(body); err != nil {
		return nil, err
	}
	d := json.NewDecoder(bytes.NewReader(bytes.TrimPrefix(body, byteOrderMark)))
	d.UseNumber()
	var o Object
	err := d.Decode(&o)
	return o, err
}

// Clone returns a copy that shares nothing with the object.
func (o Object) Clone() Object {
	copied := maps.Clone(o)
	for key, value := range o {
		copied[key] = cloneValue(value)
	}
	return copied
}

func cloneValue(value any) any {
	switch value := value.(type) {
	case map[string]any:
		return map[string]any(Object(value).Clone())
	case []any:
		list := make([]any, len(value))
		for i := range value {
			list[i] = cloneValue(value[i])
		}
		return list
	default:
		return value
	}
}

// Value returns a property of any type, nil if it is null or missing.
func (o Object) Value(keys ...string) any {
	var v any = map[string]any(o)
	for _, key := range keys {
		m, _ := v.(map[string]any)
		v = m[key]
	}
	return v
}

// Has reports whether the object has a property, even a null one.
func (o Object) Has(key string) bool { _, ok := o[key]; return ok }

// Object returns a nested object.
func (o Object) Object(keys ...string) Object { m, _ := o.Value(keys...).(map[string]any); return m }

// Bool reports whether a property is true.
func (o Object) Bool(keys ...string) bool { b, _ := o.Value(keys...).(bool); return b }

// Text returns a string, or a number as it is written.
func (o Object) Text(keys ...string) string {
	switch v := o.Value(keys...).(type) {
	case string:
		return v
	case json.Number:
		return v.String()
	default:
		return ""
	}
}

// Number returns a finite number, and whether the property is one.
func (o Object) Number(keys ...string) (float64, bool) {
	n, _ := o.Value(keys...).(json.Number)
	f, err := n.Float64()
	if err != nil {
		return 0, false
	}
	return f, true
}

// Texts returns the strings of a list.
func (o Object) Texts(keys ...string) (out []string) {
	list, _ := o.Value(keys...).([]any)
	for _, v := range list {
		if s, ok := v.(string); ok {
			out = append(out, s)
		}
	}
	return out
}

// Objects returns the objects of a list. A single object counts as a list of one.
func (o Object) Objects(keys ...string) (out []Object) {
	list, ok := o.Value(keys...).([]any)
	if !ok {
		list = []any{o.Value(keys...)}
	}
	for _, v := range list {
		if m, ok := v.(map[string]any); ok {
			out = append(out, m)
		}
	}
	return out
}

// Link returns the path that a link points to; without keys, the object's own path.
func (o Object) Link(keys ...string) string { return Path(o.Object(keys...).Text("@odata.id")) }

// Links returns the paths in a list of links.
func (o Object) Links(keys ...string) (out []string) {
	for _, link := range o.Objects(keys...) {
		if p := link.Link(); p != "" {
			out = append(out, p)
		}
	}
	return out
}

// Action returns the target of an action such as "ComputerSystem.Reset".
func (o Object) Action(name string) string { return Path(o.Text("Actions", "#"+name, "target")) }

// Allowed returns the values that an object publishes for a property; none means that all are allowed.
func (o Object) Allowed(property string) []string {
	return o.Texts(property + "@Redfish.AllowableValues")
}

// Permits reports whether a value is among the allowed ones.
func Permits(allowed []string, value string) bool {
	return len(allowed) == 0 || slices.Contains(allowed, value)
}

// IsAbsent reports whether the resource stands for an empty socket or bay.
func (o Object) IsAbsent() bool { return o.Text("Status", "State") == "Absent" }

// IsError reports whether an answer has an error in place of its content. Some BMCs send that with status 200.
func (o Object) IsError() bool {
	return o.Value("error") != nil && !o.Has("Status") && len(o.Objects("Members")) == 0
}

// Capacity returns the bytes of a drive or a volume, 0 if they are unknown.
func (o Object) Capacity() int64 {
	n, _ := o.Number("CapacityBytes")
	return int64(min(max(n, 0), 1<<60))
}

// Text returns a JSON scalar as text, because clients turn a password like 1234 into a number.
func Text(v any) string {
	switch v := v.(type) {
	case nil:
		return ""
	case float64:
		return strconv.FormatFloat(v, 'f', -1, 64)
	default:
		return fmt.Sprint(v)
	}
}

// Boolean reads a JSON scalar as Ironic's words for true and false, and reports whether it is one.
func Boolean(v any) (value, ok bool) {
	word := strings.ToLower(strings.TrimSpace(Text(v)))
	value = slices.Contains([]string{"true", "yes", "on", "1", "t", "y"}, word)
	return value, value || slices.Contains([]string{"false", "no", "off", "0", "f", "n"}, word)
}

// SamePath reports whether two paths name one resource. BMCs vary their case and the last slash.
func SamePath(a, b string) bool {
	return strings.EqualFold(strings.TrimSuffix(a, "/"), strings.TrimSuffix(b, "/"))
}

const maxPath = 2048

// Path returns path and query of a URI, safe for a request line; "" if it has no absolute path. The host is dropped, so that a BMC
// cannot send the conductor and its credentials elsewhere.
func Path(uri string) string {
	u, err := url.Parse(uri)
	if err != nil || len(uri) > maxPath || !strings.HasPrefix(u.EscapedPath(), "/") {
		return ""
	}
	path := "/" + strings.TrimLeft(u.EscapedPath(), "/")
	if u.RawQuery != "" {
		path += "?" + strings.ReplaceAll(u.RawQuery, " ", "%20")
	}
	return path
}
