import { useEffect, useState } from 'preact/hooks';
import { Notice } from './components/notice.tsx';
import { request } from './request.ts';

/** Says that changes are refused before somebody has filled in a form. */
export function ReadOnlyNote() {
  const [reason, setReason] = useState<string>();
  useEffect(() => {
    // The page itself tells when the server does not answer.
    request<{ reason?: string }>('_api/access').then(
      (access) => setReason(access.reason),
      () => {},
    );
  }, []);
  return reason === undefined ? null : <Notice>Read-only: {reason}.</Notice>;
}
