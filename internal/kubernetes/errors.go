package kubernetes

import (
	"errors"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/fault"
)

// Classified marks the error of a call as the user's mistake if the API server has understood the call and said no. An API server
// that is away or overloaded is nobody's mistake, and neither is an interrupt.
func Classified(err error) error {
	if apierrors.IsNotFound(err) || apierrors.IsForbidden(err) || apierrors.IsUnauthorized(err) || apierrors.IsInvalid(err) || apierrors.IsBadRequest(err) {
		return fault.BadInput(err)
	}
	return err
}

// The API server gives one reason, Forbidden, for a missing right, a full quota and a policy. Only its words tell them apart.

// MayNotCreate is true if the user lacks the right to create the object.
func MayNotCreate(err error) bool {
	return apierrors.IsForbidden(err) && strings.Contains(err.Error(), "cannot create resource")
}

// OverQuota is true if a ResourceQuota has no room for the object.
func OverQuota(err error) bool {
	return apierrors.IsForbidden(err) && strings.Contains(err.Error(), "exceeded quota")
}

// RefusedByPolicy is true if admission has refused the object. Gatekeeper answers 403, Kyverno 400, and a ValidatingAdmissionPolicy 422.
// Each names the policy in its message.
func RefusedByPolicy(err error) bool {
	if refusal, ok := errors.AsType[*apierrors.StatusError](err); ok && refusal.ErrStatus.Details != nil &&
		slices.ContainsFunc(refusal.ErrStatus.Details.Causes, func(c metav1.StatusCause) bool { return c.Field != "" }) {
		return false // the API server's own validation names the field
	}
	return apierrors.IsForbidden(err) && !MayNotCreate(err) && !OverQuota(err) || apierrors.IsBadRequest(err) || apierrors.IsInvalid(err)
}

// NotFound reports whether the API server has said that an object does not exist.
func NotFound(err error) bool { return apierrors.IsNotFound(err) }

// Forbidden reports whether the API server has refused a call, for whatever reason.
func Forbidden(err error) bool { return apierrors.IsForbidden(err) }
