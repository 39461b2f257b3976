// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"bytes"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
	"ferrite/persistence/clusterversion"
	"ferrite/persistence/seal"
	"ferrite/persistence/storage"
	"ferrite/persistence/storetest"
)

// storedForm says how to get a typedNode stored in one form.
type storedForm struct {
	begins  string
	version clusterversion.Version
	large   bool
}

var storedForms = map[string]storedForm{
	"plain":                 {"\x01{", clusterversion.V2, false},
	"references":            {"\x02[", clusterversion.V2, true},
	"typed":                 {"\x03\x01{", clusterversion.V3, false},
	"typed with references": {"\x03\x02[", clusterversion.V3, true},
}

// formRig holds a node in one of the storedForms.
type formRig struct {
	*stepsRig
	storedForm
	value []byte
}

func newFormRig(t *testing.T, form storedForm) formRig {
	r := formRig{stepsRig: newStepsRig(t), storedForm: form}
	r.setVersion(form.version)
	info := map[string]any{"notes": strings.Repeat("long ", 2000)}
	if form.large {
		info["configdrive"] = goldenDrive
	}
	r.writeTypedNode(info)

	record, err := r.follower.store.View().Get(RecordKey(flowKey))
	require.NoError(t, err)
	_, r.value, err = DecodeRecord(flowKey, record)
	require.NoError(t, err)
	require.Equal(t, form.begins, string(r.value[:len(form.begins)]))
	return r
}

// loads requires that a start on this storage finds the whole node.
func (r formRig) loads(from storage.Storage) {
	loaded, err := r.follower.Load(from)
	require.NoError(r.t, err)
	n := loaded.x.recs[flowKey].Value.(*node.Node)
	requireTypedNode(r.t, n)
	require.Equal(r.t, r.large, LargeRefs(flowKey.Kind, n) != nil)
}

// rotate requires that one pass reseals exactly these records, and then drops the old key.
func (r *stepsRig) rotate(want ...persistence.Key) {
	fresh, err := seal.NewKey(storetest.OtherKey)
	require.NoError(r.t, err)
	ring := r.proposer.Codec.Ring
	ring.Use(fresh, ring.Keys()[0])

	found, err := r.proposer.SealedOtherwise(fresh.Fingerprint)
	require.NoError(r.t, err)
	require.ElementsMatch(r.t, want, found)
	e, _, err := r.proposer.ResealEntry(found)
	r.apply(e, err)

	found, err = r.follower.SealedOtherwise(fresh.Fingerprint)
	require.NoError(r.t, err)
	require.Empty(r.t, found)
	ring.Use(fresh)
}

// storedReaders are all the code that looks at an encoded value. Verify and restore use the decoder, as a start does.
var storedReaders = map[string]func(formRig){
	"parser": func(r formRig) {
		v, err := parseValue(flowKey, r.value)
		require.NoError(r.t, err)
		require.Equal(r.t, r.value, append(v.appendHead(nil), v.body...))
	},
	"start": func(r formRig) { r.loads(r.follower.store.Storage) },
	"rotation": func(r formRig) {
		r.rotate(flowKey)
		r.loads(r.follower.store.Storage)
	},
	"backup": func(r formRig) { readCopy(r.t, copied(r.t, r.follower)) },
	"snapshot": func(r formRig) {
		var snapshot bytes.Buffer
		_, err := WriteBackup(&snapshot, r.follower.store.View(), r.follower.BackupInfo())
		require.NoError(r.t, err)
		readCopy(r.t, snapshot.Bytes())
	},
	"format of the log entry": func(r formRig) {
		e := &Entry{Puts: []EntryPut{{Key: flowKey, Data: r.value}}}
		require.Equal(r.t, r.large, e.Encode()[0] == entryVersionLarge)
	},
	"search for secrets in clear": func(r formRig) {
		found, err := r.follower.Exposed(r.t.Context())
		require.NoError(r.t, err)
		require.Empty(r.t, found)

		stored, _ := r.follower.Get(flowKey)
		inClear := bytes.Replace(r.value, []byte(`"notes"`), []byte(`"password"`), 1)
		r.apply(&Entry{
			Conds: []persistence.Cond{{Key: flowKey, Rev: stored.Rev}},
			Puts:  []EntryPut{{Key: flowKey, Data: inClear}}, Reseal: true,
		}, nil)
		found, err = r.follower.Exposed(r.t.Context())
		require.NoError(r.t, err)
		require.Equal(r.t, []persistence.Key{flowKey}, found)
	},
	"refusal of a large change": func(r formRig) {
		require.ErrorContains(r.t, tooBig(MaxEntry+1, []EntryPut{{Key: flowKey, Data: r.value}}), "instance_info/notes")
	},
}

func TestEveryReaderTakesEveryStoredForm(t *testing.T) { // L1, L3
	formats := map[byte]bool{}
	for name, form := range storedForms {
		formats[form.begins[0]] = true
		for reader, read := range storedReaders {
			t.Run(name+"/"+reader, func(t *testing.T) { read(newFormRig(t, form)) })
		}
	}
	require.Len(t, formats, valueVersion, "a format has no row in storedForms")
}

func TestATextThatLooksSealedDoesNotHoldUpARotation(t *testing.T) { // L3
	const text = "ferrite-sealed:2:0123456789abcdef:AAAA"
	secret := map[string]any{"password": "hush"}
	chassis := persistence.Key{Kind: persistence.KindChassis, ID: "c"}
	r := newStepsRig(t)
	r.apply(r.proposer.Prepare(persistence.Tx{
		If: []persistence.Cond{{Key: flowKey}, {Key: chassis}},
		Put: []persistence.Put{
			{Key: flowKey, Value: &node.Node{UUID: flowKey.ID, Description: text, DriverInfo: secret}},
			{Key: chassis, Value: &inventory.Chassis{UUID: chassis.ID, Description: text, Extra: secret}},
		},
	}))
	r.rotate(flowKey, chassis)
}
