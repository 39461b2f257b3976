// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"encoding/json"
	"reflect"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/deploy/instance"
)

// fill gives each field below v a value other than zero. A text gets the name of its field.
func fill(v reflect.Value, name string) {
	switch kind := v.Kind(); {
	case kind == reflect.Struct:
		for field, value := range v.Fields() {
			fill(value, field.Name)
		}
	case kind == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem(), name)
	case kind == reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
	case kind == reflect.Bool:
		v.SetBool(true)
	case v.CanInt():
		v.SetInt(int64(len(name)))
	default:
		v.Set(reflect.ValueOf(name).Convert(v.Type()))
	}
}

func TestTheClientSendsAllOfAnOrder(t *testing.T) {
	var q instance.Request
	fill(reflect.ValueOf(&q).Elem(), "")
	q.AssumeDrive, q.SkipInstalled = false, false // they are for plans and jobs

	want, err := json.Marshal(q)
	require.NoError(t, err)
	sent, err := json.Marshal(deploymentOf(q))
	require.NoError(t, err)
	assert.JSONEq(t, string(want), string(sent))
}
