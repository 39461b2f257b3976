// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"encoding/json"
	"fmt"
	"hash/fnv"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
	"ferrite/persistence/seal"
	"ferrite/persistence/storetest"
)

// setAll sets every field below v to a value of its own, so that none can get lost unseen.
func setAll(v reflect.Value, path string) {
	h := fnv.New32a()
	_, _ = h.Write([]byte(path))
	number := int64(h.Sum32()%1000) + 1
	switch v.Interface().(type) {
	case time.Time:
		v.Set(reflect.ValueOf(storetest.GoldenTime.Add(time.Duration(number) * time.Second)))
		return
	case node.ComponentList:
		v.Set(reflect.ValueOf(node.PackComponents([]node.Component{
			{Name: "gpu_0", Version: "1"}, {Name: "gpu_1", Version: "1"}, {Name: "psu", Version: "2", Pending: "3", ReadOnly: true, Stale: true},
		})))
		return
	case *node.ShownInfo: // it is not stored
		return
	case []node.BMCTask:
		if strings.Count(path, "Earlier") > 1 { // earlier tasks have none themselves
			return
		}
	case node.GUID:
		v.Set(reflect.ValueOf(node.GUID{1, 2, byte(number)}))
		return
	case map[string]any:
		v.Set(reflect.ValueOf(map[string]any{"in": path}))
		return
	}
	switch v.Kind() {
	case reflect.String:
		v.SetString(path)
	case reflect.Bool:
		v.SetBool(true)
	case reflect.Int, reflect.Int64, reflect.Int32:
		v.SetInt(number)
	case reflect.Uint64, reflect.Uint32, reflect.Uint16, reflect.Uint8:
		v.SetUint(uint64(number % 200))
	case reflect.Float64:
		v.SetFloat(float64(number) / 8)
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		setAll(v.Elem(), path)
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		setAll(v.Index(0), path+"/0")
	case reflect.Map:
		key, value := reflect.New(v.Type().Key()).Elem(), reflect.New(v.Type().Elem()).Elem()
		setAll(key, path+"/key")
		setAll(value, path+"/value")
		v.Set(reflect.MakeMap(v.Type()))
		v.SetMapIndex(key, value)
	case reflect.Struct:
		for i := range v.NumField() {
			name := v.Type().Field(i).Name
			if moved := v.Type() == reflect.TypeFor[node.KeptOff]() && strings.HasPrefix(name, "Slot"); !moved { // see stops_test.go
				setAll(v.Field(i), path+"/"+name)
			}
		}
	default:
		panic(fmt.Sprintf("%s is a %s: tell here how to set it", path, v.Type()))
	}
}

// SetAll is for the tests that need a whole store.
var SetAll = setAll

// missingKeys returns the keys of "was", at any depth, that are missing or different in "is".
func missingKeys(path string, was, is any) (out []string) {
	if x, ok := was.(map[string]any); ok {
		now, _ := is.(map[string]any)
		for key, value := range x {
			out = append(out, missingKeys(path+"."+key, value, now[key])...)
		}
		return out
	}
	if x, ok := was.([]any); ok {
		if now, _ := is.([]any); len(now) == len(x) {
			for i := range x {
				out = append(out, missingKeys(fmt.Sprintf("%s.%d", path, i), x[i], now[i])...)
			}
			return out
		}
	}
	if !reflect.DeepEqual(was, is) {
		return []string{path}
	}
	return nil
}

// TestEveryStoredFieldKeepsItsName: records take their names from Go's fields. The file has each field of each kind of record set, as
// versions before this one wrote them: one that is renamed or dropped would be silently lost (L1). -update adds new fields, and removes
// none.
func TestEveryStoredFieldKeepsItsName(t *testing.T) {
	const file, id = "testdata/fields-v1.json", "44444444-0000-4000-8000-000000000001"
	var golden map[string]map[string]any
	if b, err := os.ReadFile(file); err == nil {
		if err := json.Unmarshal(b, &golden); err != nil {
			t.Fatal(err)
		}
	}
	s, err := seal.NewRing(storetest.GoldenKey)
	if err != nil {
		t.Fatal(err)
	}
	c := NewCodec(s)
	object := func(k persistence.Key, v any) (out map[string]any) {
		b, err := c.Encode(k, v)
		if err == nil {
			err = json.Unmarshal(b[1:], &out)
		}
		if err != nil {
			t.Fatal(err)
		}
		return out
	}
	present := map[string]map[string]any{}
	for _, k := range persistence.Kinds() {
		info := k.Info()
		if forms[k].open == nil {
			continue
		}
		key, v := persistence.Key{Kind: k, ID: id}, reflect.New(info.Value.Elem())
		setAll(v.Elem(), info.Name)
		if info.Head != nil { // its id is its key
			v.Elem().FieldByName("UUID").SetString(id)
		}
		for _, name := range []string{"Parts", "StoredSteps"} { // values of format 1 have no references
			if refs := v.Elem().FieldByName(name); refs.IsValid() {
				refs.SetZero()
			}
		}
		if firmware, ok := v.Interface().(*inventory.Firmware); ok { // encoding fills it
			firmware.Packed = inventory.PackedComponents{}
		}
		if n, ok := v.Interface().(*node.Node); ok { // typedinfo_test.go has golden files of these
			n.Guard, n.Installer, n.OpenCleanUp = node.Guard{}, nil, nil
		}
		now := object(key, v.Interface())
		if was := golden[info.Name]; was != nil {
			b, err := json.Marshal(was)
			if err != nil {
				t.Fatal(err)
			}
			got, err := c.Decode(key, append([]byte{valueVersionPlain}, b...))
			if err != nil {
				t.Fatal(err)
			}
			if lost := missingKeys(info.Name, was, object(key, got)); len(lost) > 0 {
				t.Errorf("older records lose %s: give the fields back their names, or raise the format and migrate", strings.Join(lost, ", "))
			}
		}
		if added := missingKeys(info.Name, now, golden[info.Name]); len(added) > 0 && !*update {
			slices.Sort(added)
			t.Errorf("%s does not know %s: run this test with -update, and commit the file", file, strings.Join(added, ", "))
		}
		present[info.Name] = now
	}
	if *update && !t.Failed() {
		b, err := json.MarshalIndent(present, "", " ")
		if err == nil {
			err = os.WriteFile(file, append(b, '\n'), 0o644)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}
