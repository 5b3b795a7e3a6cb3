session: 5
day: 2
minutes: 120
shape: platform
timing: { warmUp: 5, review: 10, breaks: 5 }
title: { en: CDN and cache rules, ar: شبكة CDN وقواعد الـ cache }
goal:
  en: You can give each kind of response the right cache rule, keep one visitor's data away from the next, and put a site behind Cloudflare.
  ar: تستطيع أن تعطي كل نوع من الردود قاعدة الـ cache المناسبة، وأن تمنع وصول بيانات زائر إلى زائر آخر، وأن تضع موقعًا خلف Cloudflare.
sections: [edge, rules, etag, four-rules, nginx-rules, lifetimes, cache-key, purge, cloudflare, waf, analytics]
study: []
review:
  - ask: { en: Which directive forbids every copy of a response?, ar: أي توجيه يمنع حفظ أي نسخة من الرد؟ }
    answer:
      en: It is `no-store`. With `no-cache`, a cache may keep a copy, but must revalidate it before each use.
      ar: التوجيه `no-store`. أما `no-cache` فيسمح بحفظ نسخة بشرط التحقق منها قبل كل استخدام.
  - ask: { en: When may a file be cached for a year?, ar: متى يجوز حفظ ملف مدة سنة؟ }
    answer:
      en: When its name changes whenever its content does. A new release then uses a new URL, which no cache has yet.
      ar: حين يتغير اسمه كلما تغير محتواه، فيستخدم الإصدار الجديد عنوانًا جديدًا لم يحفظه أي cache بعد.
  - ask:
      en: A visitor still sees the old page after a purge. Why?
      ar: ما زال زائر يرى الصفحة القديمة بعد تفريغ الـ cache. لماذا؟
    answer:
      en: The copy is in the visitor's browser and is still fresh. A purge reaches only the CDN.
      ar: لأن النسخة في متصفحه وما زالت صالحة، والتفريغ لا يصل إلا إلى شبكة CDN.
  - ask:
      en: The WAF is on, but unwanted requests still reach the origin. What do you check?
      ar: الـ WAF مفعّل، وما زالت طلبات غير مرغوبة تصل إلى المصدر. ماذا تفحص؟
    answer:
      en: Whether the DNS record is proxied, and whether the origin accepts connections from addresses other than those of the CDN.
      ar: هل سجل DNS في وضع Proxied، وهل يقبل المصدر اتصالات من غير عناوين شبكة CDN.
sources:
  - https://www.rfc-editor.org/rfc/rfc9111
  - https://nginx.org/en/docs/http/ngx_http_proxy_module.html
  - https://nginx.org/en/docs/http/ngx_http_limit_req_module.html
  - https://developers.cloudflare.com/cache/concepts/cache-responses
  - https://developers.cloudflare.com/cache/concepts/vary/
  - https://developers.cloudflare.com/ssl/origin-configuration/ssl-modes/
  - https://developers.cloudflare.com/waf/reference/phases
