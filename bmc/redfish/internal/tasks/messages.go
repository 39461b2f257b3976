// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package tasks

import (
	"maps"
	"slices"
	"strings"

	"ferrite/bmc/redfish/resource"
)

type object = resource.Object

// Messages of the Base registry and of vendors, by the last part of their id.
var (
	// A PATCH is answered with 200 even if some of its properties were rejected.
	rejectionIDs = []string{
		"PropertyNotWritable", "PropertyUnknown", "PropertyNotUpdated", "PropertyValueNotInList", "PropertyValueTypeError", "PropertyValueFormatError",
		"PropertyValueError", "PropertyValueIncorrect", "PropertyValueOutOfRange", "PropertyValueConflict", "PropertyValueExternalConflict",
		"PropertyValueResourceConflict", "ActionNotSupported", "OperationFailed", "SettingsFailed",
	}
)

// Messages returns the messages of a task, a job or an answer, the oldest first, including those at its properties.
func Messages(o resource.Object) []resource.Object {
	all := append(o.Objects("Messages"), annotations(o)...)
	if o.Text("Message") != "" { // a job of Dell has only one
		all = append(all, o)
	}
	return all
}

func annotations(o object) (all []object) {
	for _, key := range slices.Sorted(maps.Keys(o)) {
		switch {
		case strings.HasSuffix(key, resource.ExtendedInfo):
			all = append(all, o.Objects(key)...)
		case key != "@Redfish.Settings": // its messages are about an earlier change
			all = append(all, annotations(o.Object(key))...)
		}
	}
	return all
}

// MessageID returns the last part of a message's id.
func MessageID(message object) string {
	id := message.Text("MessageId")
	return id[strings.LastIndexByte(id, '.')+1:]
}

// is reports whether a message has one of the keys, in any registry and version.
func is(message object, keys ...string) bool { return slices.Contains(keys, MessageID(message)) }

// Rejections returns those of the messages that say that a change was not made.
func Rejections(messages []resource.Object) []resource.Object {
	return slices.DeleteFunc(slices.Clone(messages), func(o object) bool { return !is(o, rejectionIDs...) })
}

// NeedsReboot reports whether an answer or a task says that the change applies at the next boot.
func NeedsReboot(o object) bool { return Observation{messages: Messages(o)}.says(resetMessages...) }
