// Credential settings of the AWS storage backends: the same keys as for a seal.
import { AWS_CREDENTIAL_KEYS } from "#integrations/cloud-config/aws-credentials.ts";

export const DEFAULT_REGION = "us-east-1";
export const SESSION_NAME = "coffer-storage";

const { role_session_name: SESSION, ...OTHERS } = AWS_CREDENTIAL_KEYS;

export const AWS_STORAGE_KEYS = {
  ...OTHERS,
  role_session_name: { ...SESSION, defaultValue: JSON.stringify(SESSION_NAME) },
};
