package io.chronik.junit;

/** The server did not start, refused a call, or a wait timed out. */
public final class ChronikException extends RuntimeException {
  private static final long serialVersionUID = 1;

  ChronikException(String message, Throwable cause) {
    super(message, cause);
  }
}
