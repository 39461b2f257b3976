// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"ferrite/bmc/redfish/engine"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

const keyMessages = "@Message.ExtendedInfo"

// Messages of the Base registry and of vendors, by the last part of their id.
var (
	// A PATCH is answered with 200 even if some of its properties were rejected.
	rejectionIDs = []string{
		"PropertyNotWritable", "PropertyUnknown", "PropertyNotUpdated", "PropertyValueNotInList", "PropertyValueTypeError", "PropertyValueFormatError",
		"PropertyValueError", "PropertyValueIncorrect", "PropertyValueOutOfRange", "PropertyValueConflict", "PropertyValueExternalConflict",
		"PropertyValueResourceConflict", "ActionNotSupported", "OperationFailed", "SettingsFailed",
	}
	rebootIDs = []string{"ResetRequired", "SystemResetRequired", "RebootRequired"}
)

// messagesOf returns the messages of a task, a job or an answer, the oldest first, including those at its properties.
func messagesOf(o object) []object {
	all := append(o.Objects("Messages"), annotations(o)...)
	if o.Text("Message") != "" { // a job of Dell has only one
		all = append(all, o)
	}
	return all
}

func annotations(o object) (all []object) {
	for _, key := range slices.Sorted(maps.Keys(o)) {
		switch {
		case strings.HasSuffix(key, keyMessages):
			all = append(all, o.Objects(key)...)
		case key != "@Redfish.Settings": // its messages are about an earlier change
			all = append(all, annotations(o.Object(key))...)
		}
	}
	return all
}

func messageID(message object) string {
	id := message.Text("MessageId")
	return id[strings.LastIndexByte(id, '.')+1:]
}

// is reports whether a message has one of the keys, in any registry and version.
func is(message object, keys ...string) bool { return slices.Contains(keys, messageID(message)) }

func withID(messages []object, ids []string) []object {
	return slices.DeleteFunc(slices.Clone(messages), func(o object) bool { return !is(o, ids...) })
}

// needsReboot reports whether an answer or a task says that the change applies at the next boot.
func needsReboot(o object) bool { return len(withID(messagesOf(o), rebootIDs)) > 0 }

// quoting is an error that ends with the BMC's words, which withoutPasswords may have to drop.
type quoting struct {
	error
	words string
}

func (q quoting) Error() string {
	if q.words == "" {
		return q.error.Error()
	}
	return q.error.Error() + ": " + q.words
}

func (q quoting) Unwrap() error { return q.error }

// quote makes an error of a BMC's messages, with the same care for passwords as a failure status gets.
func (m *machine) quote(status int, path string, messages []object) *resource.Error {
	body, _ := json.Marshal(object{"error": object{"message": "The change was not made.", keyMessages: messages}}) // it came from JSON
	return resource.NewError("request to", path, status, body, m.Password)
}

// lastWords returns the messages of an answer or a task as one line, "" if it has none.
func (m *machine) lastWords(o object) string {
	return node.MaskURLs(m.quote(0, "", messagesOf(o)).Extended)
}

// rejection returns an error if an answer with a good status says that the request was not carried out.
func (m *machine) rejection(r engine.Response) error {
	if messages := withID(messagesOf(r.Object), rejectionIDs); len(messages) > 0 {
		return m.quote(r.Status, m.Endpoint.String(), messages)
	}
	return nil
}
