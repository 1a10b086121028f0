# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Recognizes what people and programs write into a column of passwords when they have none."""

from __future__ import annotations

import re
import unicodedata

# Weak passwords that people really use, such as "secret" and "changeme", do not belong here.
_WORDS = """
    n/a, n/d, n/c, n/v, null, nul, nil, none, nan, undefined, undef, void, dbnull, true, false, yes, no, ok, empty,
    blank, missing, unknown, unset, set, unavailable, unchanged, unused, same, ditto, idem, tbd, tba, tbc, todo,
    pending, hidden, masked, redacted, censored, filtered, removed, deleted, omitted, withheld, protected, encrypted,
    hashed, confidential, disabled, inactive, locked, blocked, suspended, expired, invalid, error, placeholder, reset,
    forgotten, ldap, sso, saml, oauth, pam, external, active directory, blob, binary, nopassword, notset, nologin,
    np, deactivated, deprovisioned, terminated, revoked, archived, closed, unassigned, unspecified, federated,
    system.security.securestring, system.byte, system.dbnull, object object,
    k.a., kein, keine, keins, keines, leer, unbekannt, entfällt, fehlt, gesperrt, deaktiviert, unverändert, verborgen,
    versteckt, verschlüsselt, gelöscht, vergessen, ohne, ja, nein, wahr, falsch, dito, s.o.,
    aucun, aucune, néant, vide, inconnu, inconnue, masqué, désactivé, inchangé, à définir, oui, non, vrai, faux,
    ninguno, ninguna, nada, nulo, vacío, desconocido, desconocida, oculto, oculta, pendiente, bloqueado, verdadero,
    nenhum, nenhuma, vazio, desconhecido, desconhecida, não, falso, nessuno, nessuna, vuoto, sconosciuto, sconosciuta,
    n.v.t., geen, leeg, onbekend, ingen, inget, saknas, okänd, okänt, ukendt, ukjent, tyhjä, tuntematon,
    brak, b/d, nieznane, nieznany, puste, žádné, není, neznámé, nincs, ismeretlen, necunoscut, yok, boş, bilinmiyor,
    нет, н/д, пусто, неизвестно, неизвестен, отсутствует, скрыт, скрыто, немає, невідомо, κανένα, άγνωστο,
    なし, 無し, 該当なし, 不明, 未設定, 未设置, 未知, 没有, 暂无, 无密码, 不适用, 없음, 해당 없음, 미설정,
    لا يوجد, غير معروف, אין, לא ידוע, ไม่มี, không có, tidak ada
"""
# Remarks: a word of the first list, then one of the second. A passphrase may begin with "no", too.
_REMARK = re.compile(
    r'(password |passwort |user |account )?'
    r'(no|not|without|to be|same|as|see|ask|via|uses?|set by|keine?|nicht|ohne|wie|siehe|non|pas|sans|aucun|voir|sin|'
    r'sem|nao|senza|nessuna|geen|niet|ej|ikke|ei|nie|brak|не|нет|без) ((yet|as|the|in|de|van|se) )?'
    r'(password|pw|set|known|available|applicable|provided|specified|given|required|needed|used?|shown|stored|exported|'
    r'found|active|enabled|configured|present|supplied|listed|recorded|login|access|account|entry|match|'
    r'gefunden|aktiv|trouve|encontrad[oa]|trovat[oa]|gevonden|найдено?|'
    r'defined|determined|assigned|changed?|data|value|before|above|below|old|ticket|notes?|e?mail|user|admin|it|ldap|'
    r'sso|keepass|vault|passwort|kennwort|angabe|bekannt|gesetzt|vorhanden|verfugbar|vergeben|zutreffend|bisher|oben|'
    r'mot de passe|objet|defini(d[oa])?|renseigne|disponi(ble|bile|vel)|app?lica(ble|bile|vel)?|contrasena|clave|datos|'
    r'senha|impostata|wachtwoord|toepassing|bekend|beschikbaar|angivet|oppgitt|tiedossa|dotyczy|hasła|danych|'
    r'задано?|указано?|установлен|данных|пароля)( yet| set| \d+)?'
)
_SPREADSHEET_ERROR = re.compile(
    r'#[¡¿]?(value|ref|name|num|null?|spill|calc|field|connect|busy|python|getting_data|wert|bezug|zahl|uberlauf|'
    r'valeur|nom[e]?|nombre|valore?|rif|waarde|verw|naam|getal|n/b|arg|adr|nazwa|liczba|varde(fel)?|referens|namn|'
    r'знач|ссылка|имя|число|[^\W\d]+(/[^\W\d]|\.?/0))[!?]?|(err|error|fehler) ?: ?5\d\d|=[a-z.]+\(.*\)|=[a-z]\d{1,4}'
)
# Such as <not exported>, [BLOB - 60 B], ${PASSWORD} and {{ password }}.
_BRACKETED = re.compile(r'[<(\[]+([^\W\d]|[ ./-])+[>)\]]+|\[blob .*\]|\$\{\w+\}|\{\{.*\}\}|%[a-z_]+%')
# What follows is a comment, as in "n/a (SSO)" and "none - shared mailbox".
_COMMENT = re.compile(r'\s+[(\[]|\s[-\u2013\u2014/]+\s|[,;:]\s|(?<=n/a)[\s(]')
_SUBJECT = re.compile(r'^(password|account|user|login) (is )?')
_MASK = re.compile(r'[*•●·∙◦○■▪█\u2217#?\ufffd ]{3,}|[xX]{3,}|.{0,3}[*•●]{4,}.{0,4}|.{1,2}[*•●]{3}.{0,2}')


def _folded(text: str) -> str:
    """In lower case, and without accents and invisible characters."""
    letters = unicodedata.normalize('NFKD', text.casefold())
    return ''.join(letter for letter in letters if unicodedata.category(letter) not in ('Mn', 'Cf')).strip()


def _key(text: str) -> str:
    return re.sub(r'[\s./\\_-]', '', text)


_KEYS = {_key(_folded(word)) for word in _WORDS.split(',')}


def _is_phrase(text: str) -> bool:
    bare = _SUBJECT.sub('', text.strip('#¡¿!?*"\'<>()[]{}'))
    return _key(bare) in _KEYS or bool(_REMARK.fullmatch(' '.join(re.findall(r'[^\W_]+', text))))


def is_mask(value: str) -> bool:
    """Whether characters such as asterisks hide all or most of a password."""
    return bool(_MASK.fullmatch(value.strip()))


def is_placeholder(value: str) -> bool:
    """No list has them all, so the report also names accounts that share a password."""
    text = _folded(value)
    words = re.findall(r'[^\W_]+', text)
    if len(value.strip()) < 2 or is_mask(value) or text in ('-1', r'\n') or (not words and len(set(text)) < 4):
        return True
    return bool(
        _is_phrase(text)
        or _is_phrase(_COMMENT.split(text)[0])
        or _SPREADSHEET_ERROR.fullmatch(text)
        or _BRACKETED.fullmatch(text)
    )
