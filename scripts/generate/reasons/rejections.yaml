# The reason codes of rejected changes, for docs/reference/reasons.md.

denied:
  refused:
    meaning: A template or HAProxy rejected the change.
    fix: Follow the message's `fix:` line. It may name another object that the change would break.
  object:
    meaning: The object cannot be stored, for example because it is nested too deeply.
  too-slow:
    meaning: One of the object's own templates used more CPU time than `admission.renderTimeout`.
    fix: Split the object, or fix the template that the message names.
  too-much:
    meaning: The server ran out of memory or stack while it rendered the object.
    fix: Split the object, or fix the template.
  remembered:
    meaning: Rendering an object with the same content timed out or crashed within the last 10 minutes, so the server does not try again yet.
    fix: Change the object, or wait.
  config:
    meaning: A RenderConfig is invalid, or fails [its check](../guides/configure.md#checking-a-change).
  malformed:
    meaning: The request is not a valid AdmissionReview.
  request:
    meaning: The AdmissionReview does not describe a valid change.
  invalid:
    meaning: In an offline command, the object does not match the schema of its kind.

unjudged:
  no-ingress-class:
    meaning: An offline command cannot tell which IngressClass rendergate serves.
    fix: Add the IngressClass to `--resources`, or name it with `--ingress-class`.
  no-gateway:
    meaning: An offline command found no Gateway of rendergate's for the object.
    fix: Add the Gateway and its GatewayClass to `--resources`, or use the flag that the message names.
  unknown-variable:
    meaning: In an offline command, a variable has no known value, and the object is invalid with a placeholder.
    fix: Give the variable a value or a default.
  cold:
    meaning: The server is still rendering the whole configuration, as after a start. Or its first render has failed, or is waiting for the list of objects. The message says which.
    fix: See [Slow first render](../guides/troubleshooting.md#slow-first-render).
  no-config:
    meaning: No RenderConfig is in use.
    fix: Read the status of the RenderConfig object, or create it.
  overload:
    meaning: The server is [overloaded](../concepts/admission.md#overload), and the review waited too long for its turn.
    fix: Read `busyUser` and `busyNamespace` in the server's log, to see who sends the most. Give the servers more CPU, or apply fewer objects at once.
  queue-full:
    meaning: The server is [overloaded](../concepts/admission.md#overload), and already has as many open reviews as `admission.queueLength` allows.
    fix: Read `busyUser` and `busyNamespace` in the server's log, to see who sends the most. Give the servers more CPU, or apply fewer objects at once.
  continuing:
    meaning: The review needs more time than one request has, and [goes on in the background](../concepts/admission.md#a-change-that-affects-many-objects).
    fix: Apply the same change again within two minutes.
  late:
    meaning: The server was busy with other renders until the review's deadline. Or the review needs more time, and the server is already continuing as many long reviews as it can.
    fix: Give the servers more CPU.
  render-timeout:
    meaning: The render timed out in another object's template, or [did not get enough CPU time](../concepts/admission.md#a-slow-server).
    fix: Add CPU, raise `admission.renderTimeout`, or fix the named template.
  heap:
    meaning: The server is short of memory for rendering.
    fix: Raise the [memory limit](../guides/sizing.md).
  thread-lost:
    meaning: The server's thread that renders templates has crashed, and is restarting.
    fix: Raise the [memory limit](../guides/sizing.md).
  checker-timeout:
    meaning: The check exceeded `check.timeout`.
    fix: Raise it, or give the checker more CPU.
  audit-failed:
    meaning: The current configuration failed an [audit](../concepts/checks.md#the-audit) and is being repaired.
    fix: Retry. If it persists, look for `audit failed` in the log.
  checker-aborted:
    meaning: The review's deadline passed, or the caller left, before the check ended.
    fix: Give the checker more CPU. See [check times](performance.md).
  checker-killed:
    meaning: The check was killed, usually for memory, or it crashed for an unknown cause.
    fix: Raise `check.memory` if the message says so.
  checker-missing:
    meaning: The checker is unreachable, or its program was not found.
    fix: Read the log of the `checker` container. The server reconnects automatically.
  checker-failed:
    meaning: The checker cannot run.
    fix: Read the log of the `checker` container. The server reconnects automatically.
  input-late:
    meaning: A template needs the content of a URL, or an object that is fetched on demand, and the server did not get it in time.
    fix: Check that the server can reach that URL, or read that object.
  ledger:
    meaning: The verdict depends on another change that the server admitted a moment ago, and that the API server may not have stored yet.
    fix: Retry. If it persists, look for two clients that write conflicting objects.
  backlog:
    meaning: The verdict depends on another change that is already stored, and that the server has not finished checking.
    fix: Retry. If it persists, read the entry `reconcile` in the server's `/readyz?verbose`, and look for slow checks or slow updates of the proxies.
  busy:
    meaning: The server could not check a RenderConfig, or the install's ConfigMap, in time. It may have been checking another one.
    fix: Retry. If it persists, give the servers more CPU, or [skip the check](../guides/configure.md#checking-a-change).
  internal:
    meaning: A bug in rendergate.
    fix: Report it with the log.
