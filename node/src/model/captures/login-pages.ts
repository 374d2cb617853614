/** Recognises the addresses and words of login pages. Pure. */

export const LOGIN_URL =
  /\/(?:log-?in|sign-?in|sso|saml2?|oauth2?|openid|cas|idp|anmelden|connexion|wp-login)(?:[/.?;]|$)/i;
export const LOGIN_TEXT =
  /\b(?:log ?in|sign ?in|logon|single sign-on|anmelden|anmeldung|einloggen|se connecter|connexion|iniciar sesión|accedi|inloggen|logga in|zaloguj)\b/i;
