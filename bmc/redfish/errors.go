// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"ferrite/bmc"
	"ferrite/bmc/redfish/engine"
	"ferrite/bmc/redfish/internal/tasks"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

const powerStatus = "power status"

// errIncomplete marks a system without Boot or Actions, which some BMCs leave out while the host restarts.
var errIncomplete = errors.New("is missing from the system")

// failure gives a *bmc.Error the text that Ironic has for Redfish.
type failure struct {
	text  string
	cause *bmc.Error
}

// Error returns the text.
func (f *failure) Error() string { return f.text }

// Unwrap returns the *bmc.Error.
func (f *failure) Unwrap() error { return f.cause }

// bareError is an error whose text in Ironic does not name the command.
type bareError struct{ error }

// Unwrap returns the cause.
func (e bareError) Unwrap() error { return e.error }

func rebootError(uuid, state string, err error) error {
	return bareError{fmt.Errorf("Reboot failed for node %s when setting power state to %s. Error: %w", uuid, state, err)}
}

// pythonItems formats the items of a list as Ironic's texts do.
func pythonItems(items []string) string {
	if len(items) == 0 {
		return ""
	}
	return "'" + strings.Join(items, "', '") + "'"
}

// fail formats the error of a command (spec redfish-driver.md sections 2 to 5).
func fail(uuid string, at engine.Endpoint, command string, err error) error {
	if _, ours := errors.AsType[*node.Error](err); err == nil || ours {
		return err
	}
	if resource.DemandOf(err) != "" {
		err = fmt.Errorf("%w; the BMC demands a new password: set one with \"ferrite node bmc-password\" and a new key", err)
	}
	b := engine.Describe(err)
	b.Command, b.Address = command, at.String()
	if e, ok := errors.AsType[*exhausted](err); ok {
		b.Tries = e.tries
	}
	wrongMoment := errors.Is(err, engine.ErrNoPowerState) || errors.As(err, &earlyStart{})
	b.Later = b.Later || refusedForNow(err) || wrongMoment
	switch _, unreachable := errors.AsType[*engine.ConnectionError](err); {
	case unreachable:
		return &failure{fmt.Sprintf("Redfish connection failed for node %s: %v", uuid, err), &b}
	case errors.Is(err, engine.ErrSystemCount):
		return &failure{err.Error(), &b}
	case command == powerStatus || errors.As(err, &bareError{}):
		return &failure{fmt.Sprintf("Redfish exception occurred. Error: %v", err), &b}
	case command == "reboot":
		return &failure{fmt.Sprintf("Redfish exception occurred. Error: %v", rebootError(uuid, "rebooting", err)), &b}
	case node.PowerState(command).Final() != node.PowerUnknown && resource.Status(err) != 0:
		return &failure{err.Error(), &b}
	case node.PowerState(command).Final() != node.PowerUnknown:
		return &failure{fmt.Sprintf("Redfish exception occurred. Error: Setting power state to %s failed for node %s. Error: %v", command, uuid, err), &b}
	default:
		return &failure{fmt.Sprintf("Redfish exception occurred. Error: Redfish %s failed for node %s. Error: %v", command, uuid, err), &b}
	}
}

// refusedForNow reports whether the BMC blames the moment of a request, so that its form must not be given up.
func refusedForNow(err error) bool {
	return busy(err) || resource.Mentions(err, "ActionParameterValueConflict", "InvalidOperationForSystemState")
}

func (m *machine) invalid(format string, args ...any) error {
	return refusal(m.node, node.Invalid, format, args...)
}

func (m *machine) unsupported(feature string) error {
	return refusal(m.node, node.Unsupported, "Driver %s does not support %s (disabled or not implemented): the BMC of node %s does not offer it.", m.node.Driver, feature, m.node.UUID)
}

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
	body, _ := json.Marshal(object{"error": object{"message": "The change was not made.", resource.ExtendedInfo: messages}}) // it came from JSON
	return resource.NewError("request to", path, status, body, m.Password, m.by.Secret)
}

// lastWords returns the messages of an answer or a task as one line, "" if it has none.
func (m *machine) lastWords(o object) string {
	return node.MaskURLs(m.quote(0, "", tasks.Messages(o)).Extended)
}

// rejection returns an error if an answer with a good status says that the request was not carried out.
func (m *machine) rejection(r engine.Response) error {
	if messages := tasks.Rejections(tasks.Messages(r.Object)); len(messages) > 0 {
		return m.quote(r.Status, m.Endpoint.String(), messages)
	}
	return nil
}
